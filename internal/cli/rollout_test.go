package cli

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func TestRollbackLeavesTheJobWhereItIs(t *testing.T) {
	for name, moved := range map[string]func(*flink.Spec){
		"cluster":   func(s *flink.Spec) { s.Cluster = "eu-9" },
		"placement": func(s *flink.Spec) { s.Cluster, s.Placement, s.Priority = "", flink.Placement{Spread: "zone"}, 7 },
		"storage":   func(s *flink.Spec) { s.Cluster, s.StateStorage.Root = "eu-9", "s3://eu-9" },
	} {
		t.Run(name, func(t *testing.T) {
			f := edited(3, 1, 2, 2)
			want := wire.SpecFromProto(f.versions[2].GetSpec())
			moved(&want)
			f.versions[2].SetSpec(wire.SpecToProto(want))
			f.first(func(j *flinkv1.Job) { j.SetSpec(wire.SpecToProto(want)) })
			got := f.do(t.Context(), "", "rollback", "clicks")
			if got.code != ExitOK || len(f.applied) != 1 {
				t.Fatalf("exit %d\n%s%s", got.code, got.out, got.err)
			}
			want.Parallelism = 1
			if diff := flink.Changes(want, wire.SpecFromProto(f.applied[0].GetSpec())); len(diff) > 0 {
				t.Errorf("it differs from generation 1 at the job's new place: %v", diff)
			}
		})
	}
}

func TestWaitUntilSettled(t *testing.T) { synctest.Test(t, testWaitUntilSettled) }

func testWaitUntilSettled(t *testing.T) {
	for name, c := range map[string]struct {
		runs, settled int32
		situation     string
		code          int
		says          string
	}{
		"settled":     {2, 2, "InSync", ExitOK, "settled"},
		"only ready":  {2, 1, "InSync", ExitTimeout, "timed out"},
		"rolled back": {1, 1, "PreflightRefused", ExitError, "is not up to date"},
	} {
		for _, args := range []string{"wait job/clicks --for settled", "rollback clicks --to 2 --settled"} {
			f := edited(c.runs, 1, 2)
			f.first(func(j *flinkv1.Job) {
				j.GetStatus().SetRecordedGeneration(2)
				j.GetStatus().SetSituation(c.situation)
				j.GetStatus().SetSettledGenerations([]int32{c.settled})
			})
			if got := f.do(t.Context(), "", strings.Fields(args)...); got.code != c.code || !strings.Contains(got.out+got.err, c.says) {
				t.Errorf("%s: %s: exit %d\n%s%s", name, args, got.code, got.out, got.err)
			}
		}
	}
}
