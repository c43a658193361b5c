package cli

import (
	"context"
	"strings"
	"testing"
	"time"

	"connectrpc.com/connect/v2"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func (f *fakeHub) UpdateCluster(_ context.Context, req *adminv1.UpdateClusterRequest) (*adminv1.UpdateClusterResponse, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return adminv1.UpdateClusterResponse_builder{Cluster: adminv1.Cluster_builder{Name: req.GetName(), Labels: req.GetLabels()}.Build()}.Build(), f.called("UpdateCluster")
}

func (f *fakeHub) DrainCluster(_ context.Context, req *adminv1.DrainClusterRequest) (*adminv1.DrainClusterResponse, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return adminv1.DrainClusterResponse_builder{Plan: leaving(req.GetTo())}.Build(), f.called("DrainCluster")
}

func (f *fakeHub) FailOverCluster(_ context.Context, req *adminv1.FailOverClusterRequest) (*adminv1.FailOverClusterResponse, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return adminv1.FailOverClusterResponse_builder{Plan: leaving(req.GetTo())}.Build(), f.called("FailOverCluster")
}

func (f *fakeHub) ExplainPlacement(context.Context, *adminv1.ExplainPlacementRequest) (*adminv1.ExplainPlacementResponse, error) {
	return adminv1.ExplainPlacementResponse_builder{Items: []*adminv1.Candidate{
		adminv1.Candidate_builder{Cluster: "eu-1", Current: true, Facts: []string{"2 jobs"}}.Build(),
		adminv1.Candidate_builder{Cluster: "eu-2", Against: "it is cordoned", Facts: []string{"0 jobs"}}.Build(),
	}}.Build(), nil
}

// leaving has clicks go where somebody says, and held stay.
func leaving(to []string) []*adminv1.PlannedMove {
	p := adminv1.PlannedMove_builder{Name: "clicks", Tenant: "default", From: "eu-1", Outage: durationpb.New(3 * time.Second), Effects: []string{"It repeats 12s."}}
	if len(to) > 0 {
		p.To = to[0]
	} else {
		p.Message = "its spec names this cluster"
	}
	held := adminv1.PlannedMove_builder{Name: "held", Tenant: "default", From: "eu-1", Message: "Held by jane"}
	return []*adminv1.PlannedMove{p.Build(), held.Build()}
}

// arrivedJob has just moved.
func arrivedJob(phase string) *flinkv1.Job {
	j := runningJob()
	j.GetStatus().SetMove(flinkv1.Move_builder{
		From: "eu-1", To: "eu-2", Phase: phase, Since: timestamppb.Now(), BeganAt: timestamppb.Now(), Message: "no image",
		Outage: durationpb.New(3100 * time.Millisecond), Steps: []*flinkv1.MoveStep{flinkv1.MoveStep_builder{Phase: "Preparing", At: ago(0)}.Build()},
	}.Build())
	return j
}

func TestWhatPeopleDoWithClusters(t *testing.T) {
	for _, c := range []struct {
		args, job string
		code      int
		says      []string
		call      string // the last one
	}{
		{args: "cordon eu-1", says: []string{"cluster/eu-1 cordoned"}, call: "UpdateCluster"},
		{args: "cluster label eu-1 zone=a old-", says: []string{"labels: zone=a"}, call: "UpdateCluster"},
		{args: "cluster label eu-1 zone", code: ExitUsage, says: []string{`"zone": must be KEY=VALUE, or KEY- to remove a label`}},
		{args: "drain eu-1 --dry-run", says: []string{"clicks", "stays", "~3s", "its spec names this cluster", "Held by jane"}, call: "DrainCluster"},
		{args: "drain eu-1 --pause", says: []string{"no further jobs leave until"}, call: "DrainCluster"},
		{args: "drain eu-1 --to eu-2", job: "Moved", code: ExitError, says: []string{"job/clicks runs in eu-2; it was down for 3.1s (1 of 1)", "1 of 2 jobs stay where they are"}, call: "GetJob"},
		{args: "drain eu-1 --to eu-2", job: "Failed", code: ExitError, says: []string{"job/clicks stays in eu-1: no image", "2 of 2 jobs stay where they are"}, call: "GetJob"},
		{args: "failover eu-1 --to eu-2", code: ExitUsage, says: []string{"job/clicks: It repeats 12s.", "nothing was done: add --confirm-it-is-down"}, call: "FailOverCluster"},
		{args: "failover eu-1 --to eu-2 --confirm-it-is-down --wait=false", says: []string{"eu-2"}, call: "FailOverCluster"},
		{args: "rebalance", code: ExitUsage, says: []string{"use --dry-run to see the plan, or --at-most N"}},
		{args: "rebalance --dry-run", code: ExitError, says: []string{"too old for this command: upgrade it"}},
		{args: "explain placement clicks", says: []string{"runs the job now; 2 jobs", "it is cordoned (0 jobs)"}},
		{args: "get moves", job: "Moved", says: []string{"clicks", "eu-1", "Moved", "3.1s"}, call: "ListJobs "},
		{args: "get moves", says: []string{"No job of tenant default was ever moved"}, call: "ListJobs "},
		{args: "describe move clicks", job: "Failed", says: []string{"Move from eu-1 to eu-2", "no image", "Preparing"}, call: "GetJob"},
		{args: "dr", says: []string{"unknown", "waterwheel dr clicks --check --to CLUSTER"}, call: "ListJobs "},
	} {
		f := &fakeHub{jobs: []*flinkv1.Job{runningJob()}}
		if c.job != "" {
			f.jobs = []*flinkv1.Job{arrivedJob(c.job)}
		}
		got := f.do(t.Context(), "", strings.Fields(c.args)...)
		for _, says := range c.says {
			if !strings.Contains(got.out+got.err, says) {
				t.Errorf("%s does not say %q:\n%s%s", c.args, says, got.out, got.err)
			}
		}
		if got.code != c.code || c.call != "" && (len(f.calls) == 0 || f.calls[len(f.calls)-1] != c.call) {
			t.Errorf("%s: exit %d, want %d; calls %q", c.args, got.code, c.code, f.calls)
		}
	}
}

func TestASuspendedJobDoesNotRunAfterItsFailover(t *testing.T) {
	j := arrivedJob("Moved")
	j.GetSpec().SetState("suspended")
	f := &fakeHub{jobs: []*flinkv1.Job{j}}
	got := f.do(t.Context(), "", "failover", "eu-1", "--to", "eu-2", "--confirm-it-is-down")
	if !strings.Contains(got.out, "job/clicks is suspended in eu-2 (1 of 1)") {
		t.Errorf("exit %d\n%s%s", got.code, got.out, got.err)
	}
}

func TestADryMoveSaysWhatItWouldMean(t *testing.T) {
	f := &fakeHub{jobs: []*flinkv1.Job{runningJob()}}
	home := func(ready bool) {
		f.first(func(j *flinkv1.Job) {
			j.GetStatus().SetHomes([]*flinkv1.Home{flinkv1.Home_builder{Cluster: "eu-2", CheckedAt: timestamppb.Now(), Ready: ready, Message: "no image", Took: durationpb.New(9 * time.Second)}.Build()})
		})
	}
	home(true)
	if got := f.do(t.Context(), "", "move", "clicks", "--to", "eu-2", "--dry-run"); got.code != ExitOK || !strings.Contains(got.out, "job/clicks can move to eu-2 (checked in 9s)") {
		t.Errorf("exit %d\n%s%s", got.code, got.out, got.err)
	}
	if got := f.do(t.Context(), "", "dr"); !strings.Contains(got.out, "eu-2") || !strings.Contains(got.out, "9s") {
		t.Errorf("%s", got.out)
	}
	home(false)
	if got := f.do(t.Context(), "", "move", "clicks", "--to", "eu-2", "--dry-run"); got.code != ExitError || !strings.Contains(got.err, "cannot move to eu-2: no image") {
		t.Errorf("exit %d\n%s%s", got.code, got.out, got.err)
	}
	f.fail = func(call string) error {
		if call == "MoveJob" {
			return connect.NewError(connect.CodeInvalidArgument, "cluster: it is cordoned")
		}
		return nil
	}
	if got := f.do(t.Context(), "", "move", "clicks", "--to", "eu-2", "--dry-run"); got.code != ExitUsage || !strings.Contains(got.err, "it is cordoned") {
		t.Errorf("exit %d\n%s%s", got.code, got.out, got.err)
	}
}
