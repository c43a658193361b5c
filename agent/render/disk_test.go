package render_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/joblog"
)

// diskOf is what a pod says about its disk.
func diskOf(pod corev1.PodSpec) string {
	tmp := pod.Volumes[slices.IndexFunc(pod.Volumes, func(v corev1.Volume) bool { return v.Name == "tmp" })]
	r := pod.Containers[0].Resources
	own := fmt.Sprintf("request %s, limit %s", r.Requests.StorageEphemeral(), r.Limits.StorageEphemeral())
	if e := tmp.Ephemeral; e != nil {
		return fmt.Sprintf("%s of class %s, %s", e.VolumeClaimTemplate.Spec.Resources.Requests.Storage(), *e.VolumeClaimTemplate.Spec.StorageClassName, own)
	}
	return fmt.Sprintf("%s on the node, %s", tmp.EmptyDir.SizeLimit, own)
}

func TestTheDiskOfTaskManagers(t *testing.T) {
	const unreserved = "10Gi on the node, request 0, limit 0"
	for _, c := range []struct {
		owner     render.Disk
		own, want string
	}{
		{render.Disk{}, "", unreserved},
		{render.Disk{StorageClass: "fast"}, "", unreserved},
		{render.Disk{Max: "50Gi"}, "50Gi", "50Gi on the node, request 50Gi, limit 50Gi"},
		{render.Disk{Default: "5Gi"}, "", "5Gi on the node, request 5Gi, limit 5Gi"},
		{render.Disk{Default: "5Gi", StorageClass: "fast"}, "1Ti", "1Ti of class fast, request 0, limit 0"},
	} {
		o, err := render.Run(launch(func(l *flink.Launch) { l.Spec.TaskManager.Disk = c.own }), place(func(p *render.Place) { p.Disk = c.owner }))
		if err != nil {
			t.Fatal(err)
		}
		if tm, jm := diskOf(o.TaskManager.Spec.Template.Spec), diskOf(o.JobManager.Spec.Template.Spec); tm != c.want || jm != unreserved {
			t.Errorf("%+v: TaskManagers have %s, the JobManager %s", c, tm, jm)
		}
	}
}

func TestAJobRunsAsAListedAccountOnly(t *testing.T) {
	owners := place(func(p *render.Place) {
		p.JobAccounts = map[string]render.Accounts{"billing": {JobManager: "billing", TaskManager: "billing-taskmanager"}}
	})
	run := func(account string) (render.Objects, error) {
		return render.Run(launch(func(l *flink.Launch) { l.Spec.ServiceAccount = account }), owners)
	}
	o, err := run("billing")
	if err != nil {
		t.Fatal(err)
	}
	jm, tm := o.JobManager.Spec.Template.Spec.ServiceAccountName, o.TaskManager.Spec.Template.Spec.ServiceAccountName
	if jm != "billing" || tm != "billing-taskmanager" {
		t.Errorf("the pods run as %s and %s", jm, tm)
	}
	for _, account := range []string{"default", "billing-taskmanager", "waterwheel-agent"} {
		if _, err := run(account); err == nil || !strings.Contains(err.Error(), account) || !strings.Contains(err.Error(), "has only [billing]") {
			t.Errorf("%s: %v", account, err)
		}
	}
}

func TestJSONLogsKeepLevelsAndATerminationMessageAsText(t *testing.T) {
	o, err := render.Run(launch(func(l *flink.Launch) { l.Spec.LogLevels = map[string]string{"root": "WARN"} }), place(func(p *render.Place) { p.JSONLogs = true }))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"console.layout.pattern = " + joblog.JSONStart, "rootLogger.level = WARN", "last.layout.pattern = %m%n"} {
		if got := o.ConfigMap.Data["log4j.properties"]; !strings.Contains(got, want) {
			t.Errorf("no %q in\n%s", want, got)
		}
	}
}
