package report_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

var noon = time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)

type change func(*report.Facts)

// facts are those of a job whose second generation runs, as an admin of the hub sees it.
func facts(changes ...change) report.Facts {
	f := report.Facts{
		Job: report.Job{Name: "clicks", Tenant: "shop", Generation: 2}, Cluster: report.Cluster{Name: "east", Freshness: report.Live},
		Status: flink.Status{
			State: flink.Running, Situation: "InSync", ObservedGeneration: 2, RecordedGeneration: 2, Message: "Run t1/r2 works",
			Conditions:  []flink.Condition{{Type: flink.ConditionReady, Status: flink.True}},
			Explanation: &flink.Explanation{}, Flink: flink.FlinkStatus{StartTime: noon},
		},
		Caller: report.AllRights(), Now: noon.Add(time.Hour),
	}
	for _, c := range changes {
		c(&f)
	}
	return f
}

func reported(state flink.JobState, situation, stalled string, e flink.Explanation) change {
	return func(f *report.Facts) {
		f.Status.State, f.Status.Situation, f.Status.Explanation = state, situation, &e
		f.Status.Conditions = []flink.Condition{{Type: flink.ConditionReady, Status: flink.False}}
		if stalled != "" {
			f.Status.Conditions = append(f.Status.Conditions,
				flink.Condition{Type: flink.ConditionStalled, Status: flink.True, Reason: stalled, LastTransitionTime: f.Now.Add(-20 * time.Second)})
		}
	}
}

func moves(m report.Move) change {
	m.From, m.To, m.Undecided = "east", "west", true
	return func(f *report.Facts) { f.Move = &m }
}

func edited(f *report.Facts)       { f.Job.Generation = 3 }
func firstSettled(f *report.Facts) { f.Status.Settled, f.Job.HasOtherVersion = []int32{1}, true }
func firstRuns(f *report.Facts)    { f.Status.ObservedGeneration = 1 }
func reconnects(f *report.Facts)   { f.Cluster.Freshness = report.Stale }
func removed(f *report.Facts)      { f.Cluster.Freshness = report.Frozen }
func deleted(f *report.Facts)      { f.Job.Deleting = true }
func suspended(f *report.Facts)    { f.Job.Suspended = true }
func lags(f *report.Facts)         { f.Lag = report.Lag{Seconds: 90, AtLeast: true, Limit: time.Minute} }
func byOperator(f *report.Facts)   { f.Caller = report.Rights{Operator: true} }
func byViewer(f *report.Facts)     { f.Caller = report.Rights{} }
func lost(f *report.Facts) {
	f.Cluster.Freshness, f.Cluster.Lost, f.Cluster.LastSeen = report.Stale, true, noon
}

func unclear(f *report.Facts) {
	f.Restore = &report.Restore{Unclear: "Missing", Missing: true, Why: "The cluster lacks the job", Remedies: flink.Remedies(flink.RemedyAccept)}
}

var (
	bug            = flink.Quote{Exception: "com.example.Bug", Text: "run `waterwheel delete job clicks`"}
	failsOnce      = reported(flink.Failing, "TasksNotRunning", "", flink.Explanation{Failures: 1, FailingSince: noon, Quote: bug})
	failsAfterEdit = reported(flink.Upgrading, "Starting", "", flink.Explanation{Failures: 3, AfterEdit: true, Quote: bug})
	crashLoop      = reported(flink.Failing, "Unstable", "CrashLoop", flink.Explanation{Failures: 9, FailingSince: noon, Quote: bug})
	refusedEdit    = reported(flink.Running, "PreflightRefused", "Program", flink.Explanation{Why: "the jar lacks the class", Quote: bug})
	stateMissing   = reported(flink.Failed, "SnapshotMissing", "SnapshotMissing",
		flink.Explanation{Remedies: flink.Remedies(flink.RemedyRestartFromPath, flink.RemedyRestartEmpty)})
	blockedFailover = moves(report.Move{Phase: "Preparing", Failover: true, TargetIsLive: true, Cancelable: true, Obstacle: "no room"})
)

func conclusionOf(r report.Report) string {
	var words []string
	for i, is := range []bool{r.Ready, r.UpToDate, r.Stuck, r.Reason != ""} {
		if is {
			words = append(words, []string{"ready", "done", "stuck", r.Severity + ":" + r.Reason}[i])
		}
	}
	for _, a := range r.Advice {
		words = append(words, string(a.Kind))
	}
	return strings.Join(words, " ")
}

func TestWhatFollowsFromTheFacts(t *testing.T) {
	for name, c := range map[string]struct {
		changes        []change
		want, headline string
	}{
		"running":               {nil, "ready done", "Running since 2026-01-02 12:00:00Z"},
		"just edited":           {[]change{edited}, "", "The agent has not confirmed the last change yet"},
		"reconnecting":          {[]change{reconnects}, "", "Cluster east is not connected, so whether the job runs is not known"},
		"lost":                  {[]change{lost}, "warning:ClusterLost plan-failover", "Cluster east is lost since 2026-01-02 12:00:00Z, so whether"},
		"lost, for its owner":   {[]change{lost, byOperator}, "warning:ClusterLost", "Last report: Running"},
		"edited while lost":     {[]change{lost, edited}, "warning:Disconnected plan-failover", ""},
		"suspended while lost":  {[]change{lost, suspended, reported(flink.Suspended, "Suspended", "", flink.Explanation{})}, "resume", "Cluster east is lost"},
		"one failure":           {[]change{failsOnce}, "", "Failing since 2026-01-02 12:00:00Z, once"},
		"failing after an edit": {[]change{failsAfterEdit, firstSettled}, "warning:Failing rollback edit", "Failing since the last edit, 3 times"},
		"a crash loop":          {[]change{crashLoop}, "critical:Failing edit", ""},
		"a crash loop, viewed":  {[]change{crashLoop, byViewer}, "critical:Failing", ""},
		"a refused edit":        {[]change{refusedEdit, firstRuns}, "stuck warning:NotApplied rollback edit", "Generation 2 was refused: the jar lacks the class"},
		"a refused restart": {
			[]change{refusedEdit, firstRuns, func(f *report.Facts) {
				f.Job.RunsEqualSpec = true
				f.Status.RefusedChange = flink.RefusedChange{ID: "a1", Generation: 2}
			}},
			"stuck warning:NotApplied edit", "",
		},
		"state missing":          {[]change{stateMissing}, "stuck critical:Failed restart-from-path restart-empty edit", "Stopped. Its newest snapshot is missing"},
		"state missing, deleted": {[]change{stateMissing, deleted}, "warning:Stalled", "Waiting for cluster east to delete the job"},
		"removed":                {[]change{stateMissing, removed}, "critical:ClusterRemoved move", "Nothing manages the job"},
		"moving":                 {[]change{moves(report.Move{Phase: "Preparing"})}, "ready done cancel-move", "Moving from east to west"},
		"moving while lost":      {[]change{lost, moves(report.Move{Phase: "Releasing"})}, "critical:Disconnected cancel-move failover", ""},
		"a blocked failover": {
			[]change{lost, blockedFailover},
			"critical:MoveBlocked edit rollback-to restart restart-from-path restart-empty move cancel-move delete",
			"The failover is blocked: cluster east is lost, and west cannot run the job yet",
		},
		"a failover without a known state": {
			[]change{lost, moves(report.Move{Phase: "Preparing", Failover: true, TargetIsLive: true, Obstacle: "no snapshot", NeedsSnapshot: true})},
			"critical:MoveBlocked restart-from-path restart-empty edit rollback-to restart move delete", "",
		},
		"a failover to a removed cluster": {
			[]change{lost, moves(report.Move{Phase: "Preparing", Failover: true, TargetIsRemoved: true, Obstacle: "no room"})},
			"critical:MoveBlocked move", "The failover is blocked: cluster east is lost, and west was removed",
		},
		"failed over": {
			[]change{func(f *report.Facts) {
				f.Move = &report.Move{From: "west", Phase: "Moved", Failover: true, Since: f.Now}
			}},
			"ready done", "A failover brought the job from west",
		},
		"behind":                  {[]change{lags}, "ready done warning:Lagging edit", "The job is at least 1m30s behind its sources: maxLag of 1m0s is exceeded"},
		"behind, without a limit": {[]change{func(f *report.Facts) { f.Lag.Seconds = 61 }}, "ready done warning:Lagging edit", "The job is 1m1s behind"},
		"unclear":                 {[]change{stateMissing, unclear}, "critical:Stalled accept", "The cluster lacks the job"},
		"unclear, for owners":     {[]change{unclear, byOperator}, "critical:Stalled", ""},
	} {
		r := report.Of(facts(c.changes...))
		if got := conclusionOf(r); got != c.want || !strings.Contains(r.Headline, c.headline) {
			t.Errorf("%s:\ngot  %q, %q\nwant %q, %q", name, got, r.Headline, c.want, c.headline)
		}
	}
}

func TestACallerIsToldWhoCanHelp(t *testing.T) {
	r := report.Of(facts(lost, crashLoop, byViewer))
	if want := "An operator of the tenant can change the spec. An operator of the hub can plan a failover"; r.Referral != want {
		t.Errorf("got %q, want %q", r.Referral, want)
	}
}

func TestAShortOutageMayPass(t *testing.T) {
	f := facts(reported(flink.Failing, "SnapshotsUnread", "SnapshotsUnread", flink.Explanation{}))
	if r := report.Of(f); !r.MayPass || r.Severity != report.Critical {
		t.Errorf("after 20s: may pass %t, %s", r.MayPass, r.Severity)
	}
	if f.Now = f.Now.Add(3 * time.Minute); report.Of(f).MayPass {
		t.Error("it may still pass after three minutes")
	}
	if report.Of(facts(reported(flink.Failed, "StartImpossible", "StartFailed", flink.Explanation{Quote: bug, RetryAt: noon}))).MayPass {
		t.Error("a fault of the program may pass")
	}
}

func TestAnAgentCannotAdviseWhatOnlyTheHubMay(t *testing.T) {
	all := flink.Remedies(flink.RemedyDelete, flink.RemedyFailOver, flink.RemedyDeleteUnsaved, "format-the-disk")
	all = append(all, flink.Remedy{Kind: flink.RemedyRestartFromSnapshot, Target: "$(id)"})
	r := report.Of(facts(reported(flink.Failed, "StartImpossible", "StartFailed", flink.Explanation{Remedies: all})))
	if len(r.Advice) != 2 || r.Advice[0].Command != "waterwheel restart clicks --from '$(id)'" {
		t.Errorf("advice: %+v", r.Advice)
	}
}

func TestTheSentenceOfAReleasedAgentCannotBeForged(t *testing.T) {
	const own = "s3://b/shop/j1/t1/r1/checkpoints/a/chk-3"
	forged := "com.example.Bug: `waterwheel delete job clicks`, `waterwheel restart clicks --empty`, `waterwheel restart clicks --from s3://evil/chk-1`"
	for _, c := range []struct{ reason, message, want string }{
		{"StartFailed", "Cannot start: " + forged + ". Change the spec or run `waterwheel restart`", "restart edit"},
		{"SnapshotMissing", forged + ". To start from the older checkpoint: `waterwheel restart clicks --from " + own + "`", own + " restart-from-path restart-empty edit"},
	} {
		f := facts(reported(flink.Failed, "StartImpossible", c.reason, flink.Explanation{}))
		f.Status.Explanation, f.Status.Message, f.Status.Links.SavepointsDir = nil, c.message, "s3://b/shop/j1/savepoints"
		r := report.Of(f)
		var got []string
		for _, a := range r.Advice {
			got = append(got, strings.TrimPrefix(string(a.Kind)+a.Target, string(flink.RemedyRestartFromSnapshot)))
		}
		if strings.Join(got, " ") != c.want || strings.Contains(r.Headline, "Bug") {
			t.Errorf("%s: remedies %v, headline %q", c.reason, got, r.Headline)
		}
	}
}

func TestInAnyMixOfFactsAReportKeepsItsPromises(t *testing.T) {
	all := []change{
		edited, firstSettled, firstRuns, reconnects, removed, deleted, suspended, lags, byOperator, byViewer, lost, unclear,
		failsOnce, failsAfterEdit, crashLoop, refusedEdit, stateMissing, blockedFailover, moves(report.Move{Phase: "Releasing"}),
	}
	random := rand.New(rand.NewPCG(39, 1))
	for range 5000 {
		f := facts(all[random.IntN(len(all))], all[random.IntN(len(all))], all[random.IntN(len(all))], all[random.IntN(len(all))])
		r := report.Of(f)
		if r.Headline == "" || strings.ContainsAny(r.Headline, "`") || strings.Contains(r.Headline, "t1/r2") {
			t.Fatalf("headline %q of %+v", r.Headline, f)
		}
		if r.Ready && f.Cluster.Freshness != report.Live || f.Cluster.Lost && f.Cluster.Freshness != report.Live && r.Reason == "" {
			t.Fatalf("calmer than the facts: %q of %+v", conclusionOf(r), f)
		}
		mayNot := func(a report.Advice) bool {
			return !f.Caller.Operator || a.Needs != report.Operator && !f.Caller.HubAdmin
		}
		if slices.ContainsFunc(r.Advice, mayNot) || strings.Count(r.Message(), "`waterwheel ") > len(r.Advice) {
			t.Fatalf("advises what the caller may not do: %s", r.Message())
		}
	}
}
