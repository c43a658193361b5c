//go:build apiserver

package kube_test

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/waterwheel-io/waterwheel/agent/launcher"
	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
)

// olderJar is whole in one ConfigMap, as the jars of 1.0 are.
var olderJar = render.SharedJarOf(launcher.FileName, []byte("older"))

// listJarParts returns the parts of this agent's jars that a run needs.
func (c *cluster) listJarParts(l flink.Launch) []render.SharedJar {
	c.t.Helper()
	o, err := render.Run(l, c.place)
	if err != nil {
		c.t.Fatal(err)
	}
	return render.SharedJarsOf(o.ConfigMap)
}

func (c *cluster) createMap(cm *corev1.ConfigMap) *corev1.ConfigMap {
	c.t.Helper()
	made, err := c.admin.CoreV1().ConfigMaps(c.namespace).Create(c.t.Context(), cm, metav1.CreateOptions{})
	if err != nil {
		c.t.Fatal(err)
	}
	return made
}

func (c *cluster) deleteMap(name string) {
	c.t.Helper()
	if err := c.admin.CoreV1().ConfigMaps(c.namespace).Delete(c.t.Context(), name, metav1.DeleteOptions{}); err != nil {
		c.t.Fatal(err)
	}
}

// jarsDiffer compares the content of the namespace's shared jars with want.
func (c *cluster) jarsDiffer(want ...render.SharedJar) string {
	list, err := c.admin.CoreV1().ConfigMaps(c.namespace).List(c.t.Context(), metav1.ListOptions{LabelSelector: render.LabelJar})
	if err != nil {
		return err.Error()
	}
	var have []render.SharedJar
	for _, cm := range list.Items {
		file := cm.Labels[render.LabelJar]
		have = append(have, render.SharedJarOf(file, cm.BinaryData[file]))
	}
	if len(have) != len(want) || slices.ContainsFunc(want, func(jar render.SharedJar) bool { return !slices.Contains(have, jar) }) {
		return fmt.Sprintf("the namespace has the jars %v, want %v", have, want)
	}
	return ""
}

// removeJob ends a job's only run, and collects until these jars remain.
func (c *cluster) removeJob(a *agent, l flink.Launch, remain ...render.SharedJar) {
	c.t.Helper()
	if err := a.End(c.t.Context(), l.Run); err != nil {
		c.t.Fatal(err)
	}
	c.eventually("unused jars go", func() string { return errText(a.Collect(c.t.Context(), l.Run.UID, nil)) + c.jarsDiffer(remain...) })
}

func (c *cluster) awaitDrift(a *agent, l flink.Launch, want string) {
	c.t.Helper()
	c.eventually(want, func() string {
		if o, _ := a.look(l.Run); !slices.Equal(o.Drift, []string{want}) {
			return fmt.Sprint("drift: ", o.Drift)
		}
		return ""
	})
}

// olderAnchor creates the anchor of a run as another version of the agent wrote it.
func (c *cluster) olderAnchor(a *agent, l flink.Launch, change func(*corev1.ConfigMap)) *corev1.ConfigMap {
	c.t.Helper()
	o, err := render.Run(l, c.place)
	if err != nil {
		c.t.Fatal(err)
	}
	change(o.ConfigMap)
	if err := a.Seal(c.t.Context(), o.ConfigMap); err != nil {
		c.t.Fatal(err)
	}
	return c.createMap(o.ConfigMap)
}

func (c *cluster) runWithOlderJar(a *agent, l flink.Launch) {
	c.t.Helper()
	parts := c.listJarParts(l)
	c.olderAnchor(a, l, func(anchor *corev1.ConfigMap) {
		anchor.Data["jars.sha256"] = olderJar.Digest + "  " + olderJar.File + "\n"
		for _, part := range parts {
			anchor.Data["objects.json"] = strings.ReplaceAll(anchor.Data["objects.json"], part.Name(), olderJar.Name())
		}
	})
	cm := parts[0].ConfigMap(c.namespace)
	cm.Name = olderJar.Name()
	cm.Labels[render.LabelJar] = olderJar.File
	cm.BinaryData = map[string][]byte{olderJar.File: []byte("older")}
	c.createMap(cm)
	a.ensure(l)
}

func TestEachJarExistsOnceAndGoesWithTheLastRunThatNamesIt(t *testing.T) {
	c := newCluster(t)
	a, other := c.agent(c.config()), c.agent(c.config())
	older, program, statements := launchOf(uid(1), 1), launchOf(uid(2), 1), launchOf(uid(3), 1)
	statements.Spec.Jar, statements.Spec.SQL = flink.Jar{}, "INSERT INTO t SELECT 1"
	c.runWithOlderJar(a, older)
	other.ensure(program)
	a.ensure(statements)
	if wrong := c.jarsDiffer(append(c.listJarParts(statements), olderJar)...); wrong != "" || a.CachedJarBytes() > 0 {
		t.Fatalf("%s; the watches hold %d bytes of jars", wrong, a.CachedJarBytes())
	}
	c.removeJob(a, statements, append(c.listJarParts(program), olderJar)...)
	c.removeJob(a, older, c.listJarParts(program)...)
	c.removeJob(other, program)
}

func TestARunThatStartsWhileItsJarIsCollectedHasIt(t *testing.T) {
	c := newCluster(t)
	a := c.agent(c.config())
	a.ensure(launchOf(uid(1), 1))
	parts := c.listJarParts(launchOf(uid(1), 1))
	for n := 1; n <= 3; n++ {
		if err := a.End(t.Context(), launchOf(uid(n), 1).Run); err != nil {
			t.Fatal(err)
		}
		collected := make(chan error, 1)
		go func() { collected <- a.Collect(t.Context(), uid(99), nil) }()
		a.ensure(launchOf(uid(n+1), 1))
		if wrong := errText(take(t, "the collection", collected)) + c.jarsDiffer(parts...); wrong != "" {
			t.Fatal(wrong)
		}
	}
}

func TestADeletedOrReplacedJarIsRestored(t *testing.T) {
	c := newCluster(t)
	a, l := c.agent(c.config()), launchOf(uid(1), 1)
	a.ensure(l)
	parts := c.listJarParts(l)
	last := parts[len(parts)-1]
	other := map[string][]byte{last.File: []byte("other")}
	for name, tt := range map[string]struct {
		replace func(*corev1.ConfigMap)
		drift   string
	}{
		"deleted":                  {nil, "is missing"},
		"other content":            {func(cm *corev1.ConfigMap) { cm.BinaryData = other }, "has other content"},
		"empty":                    {func(cm *corev1.ConfigMap) { cm.BinaryData = nil }, "has other content"},
		"no labels":                {func(cm *corev1.ConfigMap) { cm.Labels = nil }, "is missing"},
		"other content, no labels": {func(cm *corev1.ConfigMap) { cm.BinaryData, cm.Labels = other, nil }, "is missing"},
		"labelled as a run's own":  {func(cm *corev1.ConfigMap) { cm.Labels[render.LabelComponent] = render.JobManager }, "is missing"},
	} {
		wakes := a.wakes(l.Run.UID)
		c.deleteMap(last.Name())
		if cm := last.ConfigMap(c.namespace); tt.replace != nil {
			tt.replace(cm)
			c.createMap(cm)
		}
		c.awaitDrift(a, l, "ConfigMap "+last.Name()+" "+tt.drift)
		a.ensure(l)
		if wrong := c.jarsDiffer(parts...); wrong != "" || a.wakes(l.Run.UID) == wakes {
			t.Errorf("%s: %s; the job was woken %d times", name, wrong, a.wakes(l.Run.UID)-wakes)
		}
	}
}

func TestALostJarOfAnotherVersionConcernsOnlyThePodsThatWaitForIt(t *testing.T) {
	c := newCluster(t)
	a, l := c.agent(c.config()), launchOf(uid(1), 1)
	c.runWithOlderJar(a, l)
	c.deleteMap(olderJar.Name())
	c.eventually("the JobManager fails to initialize", func() string {
		for _, p := range c.pods(l.Run) {
			if p.Labels[render.LabelComponent] != render.JobManager {
				continue
			}
			p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodInitialized, Status: corev1.ConditionFalse}}
			p.Status.InitContainerStatuses = []corev1.ContainerStatus{
				{Name: render.PluginLoader, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1}}},
			}
			_, err := c.admin.CoreV1().Pods(c.namespace).UpdateStatus(t.Context(), &p, metav1.UpdateOptions{})
			return errText(err)
		}
		return "no pod"
	})
	var o flink.RunObserved
	c.eventually("the loss is told", func() string {
		if o, _ = a.look(l.Run); o.JobManager.WaitingReason != flink.WaitsForLostJar {
			return fmt.Sprintf("%+v", o.JobManager)
		}
		return ""
	})
	if len(o.Drift) > 0 || o.TaskManagers[0].WaitingReason == flink.WaitsForLostJar || !strings.Contains(o.JobManager.Waiting, olderJar.Name()) {
		t.Errorf("%+v", o)
	}
	a.ensure(l)
	if wrong := c.jarsDiffer(); wrong != "" {
		t.Error(wrong)
	}
}

func TestRunsWithTheirOwnCopyOfTheJarsGoOnUntouched(t *testing.T) {
	c := newCluster(t)
	older := c.agent(c.config())
	inAnchor, beside := launchOf(uid(1), 1), launchOf(uid(2), 1)
	content := map[string][]byte{launcher.FileName: []byte("older")}
	c.olderAnchor(older, inAnchor, func(anchor *corev1.ConfigMap) {
		delete(anchor.Data, "jars.sha256")
		anchor.BinaryData = content
	})
	jars := render.Jars(beside, c.place, c.olderAnchor(older, beside, func(anchor *corev1.ConfigMap) {
		delete(anchor.Data, "jars.sha256")
		anchor.Data["jars"] = render.JarsName(beside.Run)
	}))
	jars.BinaryData = content
	c.createMap(jars)
	older = c.agent(c.config()) // its watches show all of that
	older.ensure(inAnchor)
	older.ensure(beside)

	before := c.versions()
	a := c.agent(c.config())
	a.ensure(inAnchor)
	a.ensure(beside)
	if after := c.versions(); !maps.Equal(before, after) || a.CachedJarBytes() > 0 {
		t.Errorf("before %v, after %v; the watches hold %d bytes of jars", before, after, a.CachedJarBytes())
	}

	c.deleteMap(jars.Name)
	if len(launcher.Jar) > corev1.MaxSecretSize { // Such a run mounts the whole jar, so it is lost.
		a = c.agent(c.config())
		a.ensure(beside)
		if o, _ := a.look(beside.Run); len(o.Drift) > 0 {
			t.Errorf("drift that no agent can repair: %v", o.Drift)
		}
		return
	}
	c.awaitDrift(a, beside, "ConfigMap "+jars.Name+" is missing")
	a.ensure(beside)
	restored, err := c.admin.CoreV1().ConfigMaps(c.namespace).Get(t.Context(), jars.Name, metav1.GetOptions{})
	if err != nil || !bytes.Equal(restored.BinaryData[launcher.FileName], launcher.Jar) {
		t.Errorf("the run's jars were not restored: %v", err)
	}
}
