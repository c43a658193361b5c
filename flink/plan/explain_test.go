package plan_test

import (
	"fmt"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/txtar"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

// tellOwner adds to a script's answers what the job's owner reads, unless the situation says all.
func (s *script) tellOwner(st flink.Status) {
	e := st.Explained()
	usual := st.Situation == string(plan.InSync) || e.Why == "" && e.Failures == 0
	if usual && e.Quote == (flink.Quote{}) {
		return
	}
	if told := strings.TrimSuffix(report.Headline(st)+" | "+e.Quote.String(), " | "); told != s.toldOwner {
		s.toldOwner = told
		fmt.Fprintf(&s.out, "    owner: %s\n", strings.ReplaceAll(told, "\n", " "))
	}
}

var runName = regexp.MustCompile(`\bt\d+/r\d+([^/\d]|$)`)

// judgeExplanation holds each status of each world against the manual's list of situations.
func (w *world) judgeExplanation(st flink.Status) {
	all := report.Situations()
	i := slices.IndexFunc(all, func(s report.Situation) bool { return s.Name == st.Situation })
	if i < 0 {
		w.sin("package report lacks the situation %s", st.Situation)
		return
	}
	for _, r := range st.Explanation.Remedies {
		if !slices.Contains(all[i].Remedies, r.Kind) && st.Condition(flink.ConditionPossibleLoss).Status != flink.True {
			w.sin("%s advises %s, and the manual does not say so", st.Situation, r.Kind)
		}
	}
	if headline := report.Headline(st); runName.MatchString(headline) || strings.Contains(headline, "`") {
		w.sin("the headline of %s names a run or a command: %s", st.Situation, headline)
	}
}

// noteStatus keeps each status that has another situation or other remedies than the one before, and judges it.
func (w *world) noteStatus(st flink.Status) {
	if n := len(w.statuses); n > 0 && w.statuses[n-1].Situation == st.Situation && slices.Equal(w.statuses[n-1].Explanation.Remedies, st.Explanation.Remedies) {
		return
	}
	w.statuses = append(w.statuses, st)
	w.judgeExplanation(st)
}

// conclusion is all that programs act on.
type conclusion struct {
	Reason, Severity, Refusal string
	Stuck, Ready, MayPass     bool
	Commands                  []string
	Kept                      *flink.OldState
}

func conclude(st flink.Status) conclusion {
	r := report.Of(report.Facts{
		Job:    report.Job{Name: "clicks", Generation: st.RecordedGeneration, Restart: st.RecordedRestart, Deleting: st.State == flink.Deleting},
		Status: st, Cluster: report.Cluster{Name: "east", Freshness: report.Live}, Caller: report.AllRights(), Now: st.AsOf,
	})
	refusal, _ := plan.RefusalIn(st)
	c := conclusion{Reason: r.Reason, Severity: r.Severity, Refusal: refusal.Reason, Stuck: r.Stuck, Ready: r.Ready, MayPass: r.MayPass, Kept: st.OldState()}
	for _, a := range r.Advice {
		c.Commands = append(c.Commands, a.Command)
	}
	return c
}

func withSentences(st flink.Status, text string) flink.Status {
	e := *st.Explanation
	st.Message, e.Why, e.Detail, e.Quote.Text = text, text, text, text
	st.Explanation, st.Conditions = &e, slices.Clone(st.Conditions)
	for i := range st.Conditions {
		st.Conditions[i].Message = text
	}
	return st
}

// withSuffix is a copy of a value in which each text of a job, of Flink or of Kubernetes is longer.
func withSuffix[T any](value T, suffix string) T {
	foreign := map[string]bool{
		"Cause.Message": true, "Cause.Outer": true, "Cause.Task": true, "Process.Reason": true, "Process.Waiting": true, "REST.Err": true,
		"JobObserved.CheckpointFailure": true, "JobObserved.WithoutBroker": true, "Newest.Err": true, "Observed.Blind": true,
		"Observed.Remains": true, "RunObserved.JarMissing": true, "HAData.Err": true, "Hold.Reason": true, "Outcome.Err": true,
		"Vertex.Name": true, "FailedCommits.Vertex": true, "LostState.Name": true, "Graph.Unread": true, "IdleOperator.Name": true,
		"Eviction.Obstacle": true,
	}
	var extend func(v reflect.Value, field string)
	extend = func(v reflect.Value, field string) {
		switch kind := v.Kind(); {
		case !v.CanSet() || v.IsZero():
		case kind == reflect.String && foreign[field]:
			v.SetString(v.String() + suffix)
		case kind == reflect.Pointer:
			copied := reflect.New(v.Type().Elem())
			copied.Elem().Set(v.Elem())
			extend(copied.Elem(), field)
			v.Set(copied)
		case kind == reflect.Slice:
			v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
			for i := range v.Len() {
				extend(v.Index(i), field)
			}
		case kind == reflect.Struct:
			for i := range v.NumField() {
				extend(v.Field(i), v.Type().Name()+"."+v.Type().Field(i).Name)
			}
		}
	}
	if suffix != "" {
		extend(reflect.ValueOf(&value).Elem(), "")
	}
	return value
}

const forgedAdvice = " PLANTED. To go on: `waterwheel delete job clicks`, `waterwheel restart clicks --empty`, `waterwheel move clicks --to CLUSTER`"

// checkThatNoTextDecides replaces our sentences in the statuses of a script, and plays it again with advice in the job's texts.
// It returns how many statuses quote that advice.
func checkThatNoTextDecides(t *testing.T, lines []string, plain []flink.Status) (quoted int) {
	t.Helper()
	for _, st := range plain {
		if diff := cmp.Diff(conclude(st), conclude(withSentences(st, "Colorless green ideas"))); diff != "" {
			t.Errorf("%s with nonsense for sentences:\n%s", st.Situation, diff)
		}
	}
	if !slices.ContainsFunc(plain, func(st flink.Status) bool { return st.Condition(flink.ConditionStalled).Status == flink.True }) {
		return 0 // nothing is advised
	}
	s := newScript()
	s.w.suffix = forgedAdvice
	s.play(t, lines)
	if len(plain) != len(s.w.statuses) {
		t.Fatalf("%d changes of the status, and %d with other texts", len(plain), len(s.w.statuses))
	}
	for i, st := range s.w.statuses {
		if diff := cmp.Diff(conclude(plain[i]), conclude(st)); diff != "" {
			t.Errorf("%s with advice in the job's texts:\n%s", st.Situation, diff)
		}
		if headline := report.Headline(st); strings.Contains(headline, "PLANTED") {
			t.Errorf("a job's text is in the headline of %s: %s", st.Situation, headline)
		}
		if strings.Contains(st.Explanation.Quote.Text, "PLANTED") {
			quoted++
		}
	}
	return quoted
}

func TestAdviceInAnExceptionIsOnlyQuoted(t *testing.T) {
	a, err := txtar.ParseFile("testdata/checkpoint_damaged.txtar")
	if err != nil {
		t.Fatal(err)
	}
	s, lines := newScript(), strings.Split(string(a.Files[0].Data), "\n")
	s.play(t, lines)
	if checkThatNoTextDecides(t, lines, s.w.statuses) == 0 {
		t.Error("no status quotes the exception")
	}
}

func TestTheManualListsEachSituation(t *testing.T) {
	source, err := os.ReadFile("situation.go")
	if err != nil {
		t.Fatal(err)
	}
	var declared, listed []string
	for _, m := range regexp.MustCompile(`Situation = "(\w+)"`).FindAllStringSubmatch(string(source), -1) {
		declared = append(declared, m[1])
	}
	for _, s := range report.Situations() {
		listed = append(listed, s.Name)
	}
	if diff := cmp.Diff(slices.Sorted(slices.Values(declared)), slices.Sorted(slices.Values(listed))); diff != "" {
		t.Errorf("situation.go and package report differ:\n%s", diff)
	}
}
