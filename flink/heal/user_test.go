package heal

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

const licenceError = "com.example.LicenceException: no licence left on server 7"

// withRules is a job with rules of its own and of its tenant.
func withRules(own, tenant []flink.HealingRule) *story {
	s := newStory("2.3")
	o := flink.Order{Spec: s.Spec, TenantRules: tenant}
	o.Spec.Healing.Rules = own
	s.Spec, s.Users = o.Spec, o.HealingRules()
	return s
}

func TestAUsersRuleStopsTheJobWithItsWords(t *testing.T) {
	s := withRules([]flink.HealingRule{{
		Name: "licence", When: `message.contains("no licence") && failures >= 3`, Stop: "Ask the platform team: 100% of the licences are in use",
	}}, nil)
	for range 5 { // others do not count
		s.fails("com.example.CatalogException: too slow")
		s.pass(time.Second)
	}
	r, times := repeat(s, "", licenceError)
	if times != 3 || r.Rule != "job/licence" || r.Stop != "Ask the platform team: 100% of the licences are in use (com.example.LicenceException: no licence left on server 7)" {
		t.Errorf("after %d failures %+v", times, r)
	}
	if r.Symptom != "the job's rule licence applies" || !strings.HasPrefix(r.Evidence, "3 failures within ") {
		t.Errorf("%q, %q", r.Symptom, r.Evidence)
	}
	s.works(time.Minute)
	if r := Decide(s.Case); r.Stop != "" {
		t.Errorf("the job has completed a checkpoint, and is to be stopped: %+v", r)
	}
}

func TestAUsersRuleSetsValuesAndIsJudgedLikeAnyOther(t *testing.T) {
	rule := flink.HealingRule{
		Name: "catalog", When: `class.endsWith("CatalogException") && failures >= 2`, ProvenAfter: "30m",
		Set: flink.HealingValues{TaskManagerMemory: "2Gi", FlinkConfiguration: map[string]string{"restart-strategy.type": "exponential-delay"}},
	}
	s := withRules(nil, []flink.HealingRule{rule})
	r, times := repeat(s, "", "com.example.CatalogException: too slow")
	if times != 2 || r.Rule != "tenant/catalog" || r.ProvenBy != 30*time.Minute || len(r.Changes) != 2 || r.Changes[0].After != "2Gi" {
		t.Fatalf("after %d failures %+v", times, r)
	}
	s.carriesOut(r)
	s.works(31 * time.Minute)
	if d := s.judges(); d.Outcome != flink.Proven {
		t.Errorf("%+v", d)
	}
	s.fails("com.example.CatalogException: too slow")
	if r := Decide(s.Case); r.Acts() || !strings.Contains(r.Holds, "has the values of this rule already") {
		t.Errorf("%+v", r)
	}

	s = withRules(nil, []flink.HealingRule{rule})
	r, _ = repeat(s, "", "com.example.CatalogException: too slow")
	s.carriesOut(r)
	s.pass(time.Minute)
	s.fails("com.example.CatalogException: too slow")
	if d := s.judges(); d.Outcome != flink.Undone || s.Spec.TaskManager.Memory == "2Gi" {
		t.Errorf("it did not help: %+v", d)
	}
	if r, _ := repeatWorking(s, "", "com.example.CatalogException: too slow"); r.Acts() || !strings.Contains(r.Holds, "did not help") {
		t.Errorf("tried again: %+v", r)
	}
}

func TestARuleThatDoesNotFitTheJobChangesNothing(t *testing.T) {
	s := withRules(nil, []flink.HealingRule{{Name: "small", When: "failures >= 2", Set: flink.HealingValues{TaskManagerMemory: "64Mi"}}})
	s.fails(licenceError)
	s.pass(time.Minute)
	s.fails(licenceError)
	if r := Decide(s.Case); r.Acts() || !strings.Contains(r.Holds, `cannot be carried out: set.taskManager.memory: "64Mi"`) {
		t.Errorf("%+v", r)
	}
}

func TestTheFirstRuleWhoseConditionIsTrueDecides(t *testing.T) {
	stop := func(name, when string) flink.HealingRule {
		return flink.HealingRule{Name: name, When: when, Stop: name}
	}
	for name, c := range map[string]struct {
		own, tenant []flink.HealingRule
		want        string
	}{
		"job before tenant":        {[]flink.HealingRule{stop("b", "true")}, []flink.HealingRule{stop("a", "true")}, "job/b"},
		"in their order":           {[]flink.HealingRule{stop("b", "failures > 9"), stop("c", "true"), stop("a", "true")}, nil, "job/c"},
		"tenant before Waterwheel": {nil, []flink.HealingRule{stop("a", `class == "java.lang.OutOfMemoryError"`)}, "tenant/a"},
		"Waterwheel":               {[]flink.HealingRule{stop("a", "failures > 9")}, []flink.HealingRule{stop("b", `class == "x"`)}, "taskmanager-heap"},
	} {
		s := withRules(c.own, c.tenant)
		for range 2 {
			s.fails(heapError)
			s.pass(time.Minute)
		}
		if r := Decide(s.Case); r.Rule != c.want {
			t.Errorf("%s: %s decides, want %s", name, r.Rule, c.want)
		}
	}
}

func TestWhatARuleIgnoresIsLeftToFlink(t *testing.T) {
	s := withRules([]flink.HealingRule{
		{Name: "nightly", When: `message.contains("heap")`, Ignore: true}, {Name: "later", When: "failures > 1", Stop: "never"},
	}, nil)
	for range 20 {
		s.fails(heapError)
		if r := Decide(s.Case); r.Acts() || r.Rule != "job/nightly" || r.Holds != "the rule leaves this failure to Flink" {
			t.Fatalf("%+v", r)
		}
		s.pass(time.Minute)
	}
	s.Users, s.Spec.Healing.Rules = nil, nil // somebody removes the rules: what was ignored does not count now
	s.fails(heapError)
	if r := Decide(s.Case); r.Acts() || s.counted("out-of-heap") != 1 {
		t.Errorf("%+v with %+v", r, s.Signs)
	}
}

func TestEndsOfProcessesCountForUsersRulesOnceEach(t *testing.T) {
	s := withRules([]flink.HealingRule{{Name: "killed", When: `process == "TaskManager" && message.contains("OOMKilled") && failures >= 3`, Stop: "look at the node"}}, nil)
	for i := range 3 {
		if r := Decide(s.Case); r.Rule == "job/killed" {
			t.Errorf("after %d ends: %+v", i, r)
		}
		s.dies(taskManager, "exited with code 137 (OOMKilled)")
		s.look()
		s.pass(time.Second)
	}
	if r := Decide(s.Case); r.Rule != "job/killed" {
		t.Errorf("%+v with %+v", r, s.Signs)
	}
}

func TestFailuresAfterTheLastCheckpointAreCounted(t *testing.T) {
	s := withRules([]flink.HealingRule{{Name: "stuck", When: "failuresSinceCheckpoint >= 3 && failures >= 5", Stop: "stuck"}}, nil)
	for i := range 6 {
		if i == 3 {
			s.works(time.Minute)
		}
		s.fails(licenceError)
		s.pass(time.Second)
		if r := Decide(s.Case); (r.Rule == "job/stuck") != (i == 5) {
			t.Errorf("after %d failures: %+v", i+1, r)
		}
	}
}

func TestAConditionThatCannotBeEvaluatedIsShown(t *testing.T) {
	for when, want := range map[string]string{
		"1 / (failures - 1) > 0":     "cannot be evaluated (division by zero): correct it",
		"ofTheNextVersion(failures)": "cannot be evaluated (column 17: ofTheNextVersion is no function",
	} {
		s := withRules([]flink.HealingRule{{Name: "odd", When: when, Stop: "never"}}, nil)
		s.fails(licenceError)
		if r := Decide(s.Case); r.Acts() || !strings.Contains(r.Holds, want) {
			t.Errorf("%s: %+v", when, r)
		}
	}
}

func TestAnotherConditionBeginsToCountAnew(t *testing.T) {
	s := withRules([]flink.HealingRule{{Name: "a", When: "failures >= 3", Stop: "x"}}, nil)
	s.fails(licenceError)
	s.pass(time.Second)
	s.fails(licenceError)
	s.pass(time.Second)
	s.Users[0].When = "failures >= 2"
	s.fails(licenceError)
	if r := Decide(s.Case); r.Acts() {
		t.Errorf("%+v with %+v", r, s.Signs)
	}
	if len(s.Signs) != 3 {
		t.Errorf("the sign of the old condition is kept: %+v", s.Signs)
	}
}
