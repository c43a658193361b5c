package notify

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

var start = time.Date(2030, 1, 31, 8, 0, 0, 0, time.UTC)

// story looks at one job again and again.
type story struct {
	t    *testing.T
	job  jobFacts
	told store.Notice
	at   moment
	ids  []string
}

func newStory(t *testing.T) *story {
	s := &story{t: t, at: moment{now: start.Add(time.Hour), hubStart: start, clusterName: strings.ToLower}}
	s.job.UID, s.job.Name, s.job.Generation, s.job.cluster = "uid", "clicks", 2, "north"

	return s
}

// sees wants some new events for a summary, and none at the next look.
func (s *story) sees(summary Summary, want ...string) []store.Event {
	s.t.Helper()
	s.job.Summary, s.at.now = summary, s.at.now.Add(lookEvery)
	told, events := jobEvents(s.told, s.job, s.at)
	var got []string
	for _, e := range events {
		if slices.Contains(s.ids, e.ID) || e.Job != "clicks" {
			s.t.Errorf("an old id or another job: %+v", e)
		}
		got, s.ids = append(got, e.Type), append(s.ids, e.ID)
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("events %v, want %v", got, want)
	}
	if again, more := jobEvents(told, s.job, s.at); again != told || len(more) > 0 {
		s.t.Errorf("a second look gives %+v, %+v", again, more)
	}
	s.told = told

	return events
}

var (
	works  = Summary{Live: true, Works: true}
	unseen = Summary{Stale: true}
)

func TestAFindingIsToldOnceWhileItLasts(t *testing.T) {
	s, stands := newStory(t), Summary{Live: true, Works: true, Reason: "EventTimeStands"}
	s.sees(works)
	if e := s.sees(stands, jobFinding)[0]; e.Reason != stands.Reason {
		t.Errorf("%+v", e)
	}
	s.sees(unseen)
	s.sees(stands)
	s.sees(works)
	s.sees(stands, jobFinding)
}

func TestEachStepOfAFailoverIsToldOnce(t *testing.T) {
	s, blocked := newStory(t), Summary{Stale: true, Critical: true, Reason: "MoveBlocked"}
	waits := Summary{Stale: true, Critical: true, Reason: "FailoverWaits", Message: "3 clusters went silent together"}
	s.sees(works)
	if e := s.sees(waits, failoverWaiting)[0]; e.Message != waits.Message || e.Cluster != "north" {
		t.Errorf("%+v", e)
	}
	s.sees(unseen) // the hub starts again
	s.sees(waits)
	s.sees(works)
	s.sees(waits, failoverWaiting)
	m := &move.Move{ID: "a", Kind: move.Rescue, From: "NORTH", To: "SOUTH", By: "hub", Phase: move.Preparing, Began: s.at.now}
	s.job.Move = m
	if e := s.sees(unseen, failoverStarted)[0]; e.From != "north" || e.Cluster != "south" || e.By != "hub" {
		t.Errorf("%+v", e)
	}
	s.at.hubStart = s.at.now
	s.sees(blocked) // only since no agent has connected yet
	m.Why = "no room"
	s.sees(blocked, failoverBlocked)
	s.sees(unseen)
	s.sees(blocked)
	m.Phase, m.Since = move.Moved, s.at.now
	s.sees(works, failoverCompleted)

	// A whole failover and the start of a move happen between two looks.
	s.job.Moves = []move.Move{*m, {ID: "b", Kind: move.Rescue, Phase: move.Moved, Began: s.at.now, Since: s.at.now.Add(time.Second)}}
	s.job.Move = &move.Move{ID: "c", Phase: move.Preparing}
	s.sees(works, failoverStarted, failoverCompleted)
	s.job.Move.Phase = move.Moved
	s.sees(works)
}

func TestARollbackIsToldOnceAndARefusedEditIsNone(t *testing.T) {
	s := newStory(t)
	s.job.Fallback = flink.Fallback{Running: &flink.Version{Generation: 1}, Refused: flink.SpecRefusal{Reason: "StateLost", Message: "no"}}
	s.sees(works)
	s.job.Fallback.Refused.Reason = "RolledBack"
	if e := s.sees(works, jobRolledBack)[0]; e.By != byAgent || e.Generation != 1 || e.Message != "Generation 2 was refused: no" {
		t.Errorf("%+v", e)
	}
	s.job.Generation++ // a move
	s.sees(works)
	refused := s.job.Fallback
	s.job.Fallback = refused.Retry()
	s.sees(works)
	s.job.Fallback = refused
	s.sees(works, jobRolledBack)
	s.job.Rollback = &store.Rollback{Revision: 7, Generation: 1, By: "user/ann", At: s.at.now}
	if e := s.sees(works, jobRolledBack)[0]; e.By != "user/ann" {
		t.Errorf("%+v", e)
	}
}

func TestAStopIsToldAgainOnlyAfterWorkOrAPersonsTry(t *testing.T) {
	s, stopped := newStory(t), Summary{Live: true, Critical: true, Reason: "Failing", Recorded: 2}
	s.sees(Summary{Live: true, Reason: "Stalled"}, jobAttention) // it runs
	s.sees(Summary{Live: true, Critical: true, Reason: "PossibleLoss"}, jobAttention)
	s.sees(Summary{Stale: true, Critical: true, Reason: "Failed"}) // an old report on disk
	s.sees(stopped, jobStopped)
	s.sees(Summary{Live: true, Recorded: 2}) // the agent tries again
	s.sees(stopped)
	stopped.Recorded++
	s.sees(stopped, jobStopped)
	s.at.now = s.at.now.Add(attentionRests)
	s.sees(works)
	if s.told != (store.Notice{}) {
		t.Errorf("a job that works keeps %+v", s.told)
	}
	s.sees(stopped, jobStopped)
}

func TestWhoHearsOfACluster(t *testing.T) {
	now := start.Add(time.Hour)
	back := func(c *clusterFacts) { c.Connected, c.Tenants = true, nil }
	for name, test := range map[string]struct {
		change        func(*clusterFacts)
		up            time.Duration
		lost, remains bool
		want          string
	}{
		"its owner":            {func(*clusterFacts) {}, time.Hour, false, true, clusterLost},
		"only once":            {func(*clusterFacts) {}, time.Hour, true, true, ""},
		"a short break":        {func(c *clusterFacts) { c.LastSeen = now.Add(-time.Minute) }, time.Hour, false, false, ""},
		"a hub that starts":    {func(*clusterFacts) {}, time.Minute, false, false, ""},
		"lost before that":     {func(*clusterFacts) {}, time.Minute, true, true, ""},
		"never joined":         {func(c *clusterFacts) { c.State = store.ClusterInvited }, time.Hour, false, false, ""},
		"removed":              {func(c *clusterFacts) { c.State = store.ClusterRemoved }, time.Hour, true, false, ""},
		"of another tenant":    {func(c *clusterFacts) { c.Tenants = []string{"globex"} }, time.Hour, false, false, ""},
		"open":                 {func(c *clusterFacts) { c.Tenants = nil }, time.Hour, false, false, ""},
		"open, with its jobs":  {func(c *clusterFacts) { c.Tenants, c.hasJobs = nil, true }, time.Hour, false, true, clusterLost},
		"back":                 {func(c *clusterFacts) { c.Connected = true }, time.Hour, true, false, clusterBack},
		"back, for others":     {back, time.Hour, true, false, ""},
		"back, with no others": {func(c *clusterFacts) { back(c); c.onlyTenant = true }, time.Hour, true, false, clusterBack},
	} {
		c := clusterFacts{Name: "north", State: store.ClusterJoined, Tenants: []string{"acme"}, tenant: "acme"}
		test.change(&c)
		told, events := clusterEvents(store.Notice{Lost: test.lost}, c, moment{now: now, hubStart: now.Add(-test.up)})
		got := ""
		for _, e := range events {
			got += e.Type
		}
		if got != test.want || told.Lost != test.remains {
			t.Errorf("%s: %q and %+v, want %q", name, got, told, test.want)
		}
	}
}

func TestSlotsAreToldOnce(t *testing.T) {
	s, left := newStory(t), Summary{Live: true, Works: true, Slots: "Replication slot a is left behind", SlotsKey: "a"}
	if e := s.sees(left, jobSlot)[0]; e.Message != left.Slots {
		t.Errorf("the event is %+v", e)
	}
	s.sees(unseen)
	s.sees(left)
	left.SlotsKey = "b"
	s.sees(left, jobSlot)

	deleted, slots := store.DeletedJob{Name: "clicks", At: s.at.now}, flink.Slots{{Name: "a"}}
	told, events := deletedJobEvents(s.told, deleted, slots, s.at.now)
	if len(events) != 1 || !strings.Contains(events[0].Message, "pg_drop_replication_slot('a')") {
		t.Errorf("at the deletion: %+v", events)
	}
	if _, again := deletedJobEvents(told, deleted, slots, s.at.now); again != nil {
		t.Errorf("at the next look: %+v", again)
	}
}
