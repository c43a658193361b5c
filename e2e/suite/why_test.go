//go:build e2e && kind

package suite

import "testing"

func TestWhyNamesWhatTheClusterLacks(t *testing.T) {
	env := setup(t)
	cluster := env.Clusters[0]
	healthy := env.NewJob("healthy").Start(t)
	named := func(cause, extra string, undo func()) {
		job := env.NewJob("blocked")
		job.Spec.Extra = extra
		job.Apply(t)
		job.WaitWhy(t, cause)
		job.Delete(t, "cancel")
		undo()
	}
	before := healthy.Flink(t)
	named("registry.invalid/flink:nowhere", "  image: registry.invalid/flink:nowhere", func() {})
	named("flink-no-such-fs.jar", "  env: [{name: ENABLE_BUILT_IN_PLUGINS, value: flink-no-such-fs.jar}]", func() {})
	named("quota", "", kube.FillQuota(t, cluster))
	named("state-storage", "", kube.RemoveCredentials(t, cluster))
	healthy.CheckUndisturbed(t, before, 0)
	if !testing.Short() {
		named("s3", "", kube.StopStorage(t))
	}
	healthy.WaitReported(t)
	healthy.CheckLedger(t)
}

func TestMoveIsRefusedWhereTheJobCannotRun(t *testing.T) {
	env := setup(t)
	job := env.NewJob("unwelcome").Start(t)
	before := job.Flink(t)
	refused := func(cause string, undo func()) {
		env.RunFails(t, cause, "", "move", job.Name, "--to", env.Clusters[1], timeout)
		undo()
	}
	refused("state-storage", kube.RemoveCredentials(t, env.Clusters[1]))
	refused("quota", kube.FillQuota(t, env.Clusters[1]))
	job.Refresh(t)
	job.CheckUndisturbed(t, before, 0)
}
