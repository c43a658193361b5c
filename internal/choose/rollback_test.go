package choose_test

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/choose"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func TestARollbackSkipsAVersionThatNeverRan(t *testing.T) {
	t.Parallel()
	var versions []*adminv1.JobVersion
	for _, n := range []int32{1, 2, 3} {
		versions = append(versions, adminv1.JobVersion_builder{Generation: n, Spec: wire.SpecToProto(flink.Spec{Parallelism: n})}.Build())
	}
	h := &flink.History{
		Head:     flink.Head{Generation: 1},
		Versions: []flink.Verdict{{Generation: 1, Kind: flink.VersionRan}, {Generation: 2, Kind: flink.VersionRefused}},
	}
	for name, c := range map[string]struct {
		status flink.Status
		want   int32
	}{
		"the newest has a run":      {flink.Status{ObservedGeneration: 3, History: h}, 1},
		"the refused one has a run": {flink.Status{ObservedGeneration: 2, History: h}, 1},
		"the hub keeps no history":  {flink.Status{ObservedGeneration: 3}, 2},
	} {
		j := flinkv1.Job_builder{
			Metadata: flinkv1.Metadata_builder{Generation: new(int32(3))}.Build(), Spec: versions[2].GetSpec(), Status: wire.StatusToProto(c.status),
		}.Build()
		if _, got, err := choose.Rollback(j, versions, nil); err != nil || got != c.want {
			t.Errorf("%s: generation %d, want %d: %v", name, got, c.want, err)
		}
	}
}
