package kube

import (
	"bytes"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/agent/kube/keys"
)

func TestAnAnchorIsReadOnlyAsThisAgentWroteIt(t *testing.T) {
	agent := &Runtime{master: bytes.Repeat([]byte{7}, keys.MasterSize)}
	anchor := aRun(t).ConfigMap
	var err error
	if anchor.Data[keySeal], err = agent.sealOf(t.Context(), anchor); err != nil {
		t.Fatal(err)
	}
	read := func(by *Runtime, cm *corev1.ConfigMap) *reading {
		t.Helper()
		found, err := by.read(t.Context(), cm)
		if err != nil {
			t.Fatal(err)
		}
		return found
	}
	if found := read(agent, anchor); found.damaged != nil || found.launch.Name != "clicks" || len(found.objects) == 0 {
		t.Fatalf("as it was made: %+v", found)
	}
	for name, change := range map[string]func(*corev1.ConfigMap){
		"other objects": func(cm *corev1.ConfigMap) {
			cm.Data["objects.json"] = strings.ReplaceAll(cm.Data["objects.json"], "flink:2.3", "evil:1")
		},
		"another launch": func(cm *corev1.ConfigMap) {
			cm.Data["launch.json"] = strings.ReplaceAll(cm.Data["launch.json"], "clicks", "views")
		},
		"other settings":    func(cm *corev1.ConfigMap) { cm.Data["config.yaml"] += " " },
		"another namespace": func(cm *corev1.ConfigMap) { cm.Namespace = "other" },
		"more data":         func(cm *corev1.ConfigMap) { cm.Data["a"] = "b" },
		"a launcher":        func(cm *corev1.ConfigMap) { cm.BinaryData = map[string][]byte{"launcher.jar": []byte("evil")} },
		"no seal":           func(cm *corev1.ConfigMap) { delete(cm.Data, keySeal) },
	} {
		forged := anchor.DeepCopy()
		change(forged)
		forged.ResourceVersion = name
		if found := read(agent, forged); found.damaged == nil || found.unknown == nil || len(found.objects) > 0 || found.launch.Name != "" {
			t.Errorf("%s: believed: %+v", name, found)
		}
	}
	other := &Runtime{master: bytes.Repeat([]byte{8}, keys.MasterSize)}
	if found := read(other, anchor); found.damaged == nil || !strings.Contains(found.damaged.Error(), anchor.Name) {
		t.Errorf("an agent with other keys: %v", found.damaged)
	}
}
