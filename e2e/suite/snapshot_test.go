//go:build e2e

package suite

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// snapshot is an item of `snapshot list -o json`.
type snapshot struct {
	Name, Path   string
	InUse, Asked bool
}

func (s snapshot) needed() bool { return s.InUse || s.Asked }

func TestSnapshotsAreTakenExportedAndPruned(t *testing.T) {
	env := setup(t)
	job := env.NewJob("snapshots").Start(t)
	list := func() []snapshot {
		var list struct{ Items []snapshot }
		framework.Must(t, env.Client.JSON(t.Context(), &list, "snapshot", "list", job.Name))
		return list.Items
	}
	for _, flags := range [][]string{{"--no-savepoint"}, {}, {"--no-savepoint"}} { // each leaves a snapshot
		job.WaitCheckpoint(t)
		env.Run(t, append([]string{"restart", job.Name}, flags...)...)
		job.WaitNewRun(t)
	}
	running := job.WaitCheckpoint(t)

	taken := strings.TrimSpace(env.Run(t, "snapshot", "create", job.Name, timeout))
	before := list()
	i := slices.IndexFunc(before, func(s snapshot) bool { return s.Path == taken && s.Asked })
	if i < 0 || !env.SnapshotExists(t, taken) {
		t.Fatalf("savepoint %s does not exist or is not among %+v", taken, before)
	}
	exported := job.Output + "-export"
	if env.Run(t, "snapshot", "export", job.Name, before[i].Name, "--to", exported, timeout); !env.SnapshotExists(t, exported) {
		t.Errorf("no snapshot was exported to %s", exported)
	}

	job.Spec.Extra = "  snapshots: {keep: 1}"
	job.Apply(t)
	var after []snapshot
	framework.Eventually(t, "at most one old snapshot", func(context.Context) error {
		after = list()
		old := slices.DeleteFunc(slices.Clone(after), snapshot.needed)
		return framework.Unless(len(after) < len(before) && len(old) <= 1, nil, "there are %+v", after)
	})
	for _, s := range slices.DeleteFunc(before, func(s snapshot) bool { return s.Path == "" }) {
		listed := slices.ContainsFunc(after, func(a snapshot) bool { return a.Name == s.Name })
		if exists := env.SnapshotExists(t, s.Path); exists && !listed || !exists && s.needed() {
			t.Errorf("%+v: exists %t, listed %t", s, exists, listed)
		}
	}
	job.Refresh(t)
	job.CheckUndisturbed(t, running, 0)
}
