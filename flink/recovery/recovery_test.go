package recovery_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
)

func TestJudgeOffer(t *testing.T) {
	type offer = recovery.Offer
	here, elsewhere := &recovery.Job{Here: true, Term: 2}, &recovery.Job{Term: 2}
	for name, c := range map[string]struct {
		offer offer
		want  recovery.Step
	}{
		"edited":                         {offer{Signed: true, Term: 2, Job: here}, recovery.Adopt},
		"moved here":                     {offer{Signed: true, Term: 3, Job: elsewhere}, recovery.Adopt},
		"created":                        {offer{Signed: true, Term: 1}, recovery.Adopt},
		"changed since the restore":      {offer{Signed: true, Term: 2, Job: here, Overruled: true}, recovery.Keep},
		"an earlier term here":           {offer{Signed: true, Term: 1, Job: here}, recovery.Keep},
		"failed over from here":          {offer{Signed: true, Term: 1, Job: elsewhere}, recovery.Stop},
		"the same term elsewhere":        {offer{Signed: true, Term: 2, Job: elsewhere}, recovery.Stop},
		"deleted since the restore":      {offer{Signed: true, Term: 3, Job: &recovery.Job{Term: 2, Deleting: true}}, recovery.Stop},
		"stands by for a lost move":      {offer{Signed: true, Term: 3, Job: elsewhere, StandBy: true}, recovery.Stop},
		"stands by for an unknown job":   {offer{Signed: true, Term: 3, StandBy: true}, recovery.Stop},
		"stands by for a known move":     {offer{Signed: true, Term: 3, Job: elsewhere, StandBy: true, Preparing: true}, recovery.Resend},
		"name taken":                     {offer{Signed: true, Term: 1, NameTaken: true}, recovery.Queue},
		"name of a missing job":          {offer{Signed: true, Term: 1, NameTaken: true, NameMissing: true}, recovery.Replace},
		"of another tenant":              {offer{Signed: true, Term: 1, Closed: true}, recovery.Flag},
		"of another tenant, failed over": {offer{Signed: true, Term: 1, Job: elsewhere, Closed: true}, recovery.Stop},
		"a refused edit":                 {offer{Term: 2, Job: here}, recovery.Keep},
		"unsigned, with a later term":    {offer{Term: 3, Job: elsewhere}, recovery.Flag},
		"unsigned and unknown":           {offer{Term: 1, NameTaken: true, NameMissing: true}, recovery.Flag},
	} {
		if got := recovery.JudgeOffer(c.offer); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestJudgeOrder(t *testing.T) {
	type order = recovery.Order
	here, elsewhere := &recovery.Job{Here: true}, &recovery.Job{}
	for name, c := range map[string]struct {
		order order
		want  recovery.Step
	}{
		"the agent has it":             {order{Offered: true, Job: here}, recovery.Keep},
		"it was never delivered":       {order{Unseen: true, Job: here}, recovery.Keep},
		"for a cluster given away":     {order{Unseen: true, Job: here, Closed: true}, recovery.Hold},
		"left in a cluster given away": {order{Offered: true, Job: here, Closed: true}, recovery.Stop},
		"missing":                      {order{Job: here}, recovery.Hold},
		"missing, and created again":   {order{Job: here, Namesakes: true}, recovery.Forget},
		"missing at an end of a move":  {order{Job: elsewhere, InMove: true}, recovery.Withdraw},
		"missing at its heir":          {order{Job: elsewhere, Inherits: true}, recovery.Hold},
		"the same, and created again":  {order{Job: elsewhere, Inherits: true, Namesakes: true}, recovery.Forget},
		"an end of a move":             {order{Offered: true, Job: elsewhere, InMove: true}, recovery.Keep},
		"left from an abandoned move":  {order{Offered: true, Job: elsewhere}, recovery.Stop},
		"queued for its name":          {order{Offered: true}, recovery.Keep},
	} {
		if got := recovery.JudgeOrder(c.order); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestRebuildKeepsWhatNoOrderSays(t *testing.T) {
	have := flink.Job{Generation: 1, Spec: flink.Spec{Priority: 7, Placement: flink.Placement{Selector: map[string]string{"region": "eu"}}}}
	order := flink.Order{
		Generation: 5, Restart: 2, Spec: flink.Spec{Cluster: "eu-2", Parallelism: 3},
		Annotations: map[string]string{"team": "web", flink.PinnedAnnotation: "/x/"},
	}
	j, stopped := recovery.Rebuild(order, have)
	if stopped || j.Generation != 5 || j.Restart != 2 || j.Spec.Parallelism != 3 || j.Spec.Priority != 7 || !j.Spec.Placed() {
		t.Errorf("stopped %t: %+v", stopped, j)
	}
	if len(j.Annotations) != 1 || j.Annotations["team"] != "web" || len(order.Annotations) != 2 {
		t.Errorf("the job has the annotations %v, and the order %v", j.Annotations, order.Annotations)
	}
}

func TestRebuildTellsAMoveFromASuspension(t *testing.T) {
	have, suspended := flink.Job{Generation: 1, Spec: flink.Spec{State: flink.StateRunning}}, flink.Spec{State: flink.StateSuspended}
	for name, c := range map[string]struct {
		order flink.Order
		want  string
	}{
		"by a user":       {flink.Order{Generation: 2, Spec: suspended}, flink.StateSuspended},
		"by a move":       {flink.Order{Generation: 2, Spec: suspended, Annotations: map[string]string{recovery.StoppedAnnotation: "true"}}, flink.StateRunning},
		"by an older hub": {flink.Order{Generation: 1, Spec: suspended}, flink.StateRunning},
	} {
		if j, stopped := recovery.Rebuild(c.order, have); j.Spec.State != c.want || stopped != (c.want == flink.StateRunning) {
			t.Errorf("%s: %s, stopped %t", name, j.Spec.State, stopped)
		}
	}
}

func TestAJobThatCannotBeAcceptedIsNotAdvisedTo(t *testing.T) {
	for _, u := range []recovery.Unclear{
		{Reason: recovery.Missing, Obstacle: recovery.MayRunIn("eu-2")},
		{Reason: recovery.StoppedForMove, Obstacle: recovery.MayRunIn("eu-2")},
		{Reason: recovery.NameTaken},
		{Reason: recovery.Unverified},
	} {
		if m := u.Message(); strings.Contains(m, "recover accept") || !strings.Contains(m, "recover discard") {
			t.Errorf("%s: %s", u.Reason, m)
		}
	}
}

func TestNoJobIsPromisedToARemovedCluster(t *testing.T) {
	for _, reason := range []recovery.Reason{recovery.Missing, recovery.StoppedForMove} {
		u := recovery.Unclear{Name: "clicks", Cluster: "eu-1", IsClusterRemoved: true, Reason: reason}
		if m := u.Message(); !strings.Contains(m, "was removed. To keep the job for a failover: `waterwheel recover accept clicks`") {
			t.Errorf("%s: %s", reason, m)
		}
	}
}
