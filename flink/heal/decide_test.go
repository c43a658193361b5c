package heal

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

const askError = "org.apache.pekko.pattern.AskTimeoutException: Ask timed out on [Actor[x]] after [10000 ms]"

func TestARemedyThatDoesNotHelpMakesRoomForTheNextOne(t *testing.T) {
	s := newStory("2.3")
	var tried []string
	for {
		r, _ := repeat(s, "", askError)
		if !r.Acts() {
			if !strings.Contains(r.Holds, "did not help") {
				t.Errorf("in the end it says %+v", r)
			}
			break
		}
		tried = append(tried, r.Changes[0].After)
		s.carriesOut(r)
		s.pass(time.Minute)
		s.fails(askError)
		if d := s.judges(); d.Outcome != flink.Undone || !strings.Contains(d.Why, "again") {
			t.Fatalf("%+v", d)
		}
	}
	if got := strings.Join(tried, ", "); got != "30 s, 60 s, 120 s" {
		t.Errorf("tried %s", got)
	}

	s.Edited = s.Now
	if r, _ := repeat(s, "", askError); !r.Acts() || r.Changes[0].After != "30 s" {
		t.Errorf("after an edit of the spec: %+v", r)
	}
}

func TestARemedyThatHelpsIsProvenAndTheNextStepFollowsIt(t *testing.T) {
	s := newStory("2.3")
	for _, want := range []string{"704Mi", "1024Mi"} {
		r, times := repeat(s, taskManager, heapError)
		if !r.Acts() || times < 2 || r.Changes[0].After != want {
			t.Fatalf("after %d failures %+v, want %s", times, r, want)
		}
		s.carriesOut(r)
		s.works(119 * time.Minute)
		if d := s.judges(); d.Outcome != flink.Trying {
			t.Errorf("too early: %+v", d)
		}
		s.works(2 * time.Minute)
		if d := s.judges(); d.Outcome != flink.Proven || !strings.Contains(d.Why, "2h0m0s") {
			t.Errorf("%+v", d)
		}
	}
	if r, _ := repeatWorking(s, taskManager, heapError); r.Acts() || !strings.Contains(r.Holds, "spec.taskManager.memory") {
		t.Errorf("above the limit: %+v", r)
	}
}

func TestNothingElseIsTriedBesideARemedy(t *testing.T) {
	s := newStory("2.3")
	r, _ := repeat(s, "", askError)
	s.carriesOut(r)
	if r, _ := repeat(s, taskManager, heapError); r.Rule != "" {
		t.Errorf("beside another remedy: %+v", r)
	}
}

func TestWhatAPersonUndidIsNotTriedAgain(t *testing.T) {
	s := newStory("2.3")
	r, _ := repeat(s, "", askError)
	s.carriesOut(r)
	s.Decisions[0].Outcome, s.Decisions[0].Why = flink.Undone, UndoneByPerson
	if r, _ := repeat(s, "", askError); r.Acts() || !strings.Contains(r.Holds, "a person undid") {
		t.Errorf("%+v", r)
	}
}

func TestAChangeForWhichThereIsNoRoomIsUndone(t *testing.T) {
	s := newStory("2.3")
	r, _ := repeat(s, taskManager, heapError)
	s.carriesOut(r)
	s.Run.REST.Job = nil
	s.Run.TaskManagers[0].Waiting, s.Run.TaskManagers[0].WantsRoom = "no node can run it", true
	s.pass(10 * time.Minute)
	if d := s.judges(); d.Outcome != flink.Trying {
		t.Errorf("after ten minutes: %+v", d)
	}
	s.pass(10 * time.Minute)
	if d := s.judges(); d.Outcome != flink.Undone || !strings.Contains(d.Why, "no room") {
		t.Errorf("after twenty minutes: %+v", d)
	}
}

func TestAChangeThatBringsAnotherFailureIsUndone(t *testing.T) {
	for _, c := range []struct {
		first, then string
		want        flink.Outcome
	}{
		{askError, "com.example.Broken: no", flink.Undone},
		{askError, "java.net.ConnectException: Connection refused", flink.Trying},
		{heapError, "com.example.Broken: no", flink.Proven}, // the memory before is known to be too little
	} {
		s := newStory("2.3")
		r, _ := repeat(s, "", c.first)
		s.carriesOut(r)
		s.works(time.Minute)
		for range 6 {
			s.pass(time.Minute)
			s.fails(c.then)
		}
		if d := s.judges(); d.Outcome != c.want {
			t.Errorf("%s: %+v", c.then, d)
		}
		if r := Decide(s.Case); c.want == flink.Proven && len(r.Changes) > 0 {
			t.Errorf("a remedy for a failure that is cured: %+v", r)
		}
	}
}

func TestManyJobsThatFailAlikeAreNotChanged(t *testing.T) {
	for _, text := range []string{askError, "java.lang.ClassNotFoundException: com.example.Click"} {
		s := newStory("2.3")
		s.Alike, s.Jobs = 10, 20
		if r, _ := repeatWorking(s, "", text); r.Acts() || !strings.Contains(r.Holds, "10 other jobs") {
			t.Errorf("%+v", r)
		}
		s.Alike = 2
		if r, _ := repeat(s, "", text); !r.Acts() {
			t.Errorf("two others are no trouble of the cluster: %+v", r)
		}
	}
}

func TestALostTaskManagerIsLookedAtBeforeTimeoutsAreRaised(t *testing.T) {
	s := newStory("2.3")
	for range 5 {
		s.fails(lostError)
		s.pass(time.Minute)
		s.fails(askError)
		s.pass(time.Minute)
	}
	if r := Decide(s.Case); r.Acts() || !strings.Contains(r.Holds, "no longer reachable") {
		t.Errorf("%+v", r)
	}
}

func TestHealingCanBeOffOrAdvice(t *testing.T) {
	s := newStory("2.3")
	s.Spec.Healing.Mode = flink.TuningOff
	if r, _ := repeat(s, "", heapError); r.Rule != "" || s.counted("out-of-heap") < 100 {
		t.Errorf("off: %+v, %+v", r, s.Signs)
	}
	s.Spec.Healing.Mode = flink.TuningAdvise
	r, _ := repeat(s, "", heapError)
	if !r.Acts() {
		t.Fatalf("advise: %+v", r)
	}
	s.Decisions = append(s.Decisions, flink.Decision{At: s.Now, By: flink.ByHealing, Rule: r.Rule, Changes: r.Changes, Outcome: flink.Advised})
	if again := Decide(s.Case); !slices.Equal(again.Changes, r.Changes) {
		t.Errorf("the advice does not stand: %+v", again)
	}
}

func TestAJobThatWorksAgainIsNotStopped(t *testing.T) {
	s := newStory("2.3")
	for range 9 {
		s.fails("java.lang.ClassNotFoundException: com.example.Click")
		s.pass(time.Minute)
	}
	s.works(20 * time.Minute)
	if r := Decide(s.Case); r.Rule != "" {
		t.Errorf("%+v", r)
	}
}

// TestFailuresBeforeAnEditCountNoMore although Flink still tells of them.
func TestFailuresBeforeAnEditCountNoMore(t *testing.T) {
	s := newStory("2.3")
	s.fails(heapError)
	s.dies(taskManager, "exited with code 137 (OOMKilled)")
	s.Signs = Forgive(s.Signs)
	for range 3 {
		s.pass(time.Minute)
		s.look()
	}
	s.starts()
	s.fails(heapError)
	s.dies(taskManager, "exited with code 137 (OOMKilled)")
	if r := Decide(s.Case); r.Acts() || s.counted("out-of-heap") != 1 || s.counted("container-memory") != 1 {
		t.Errorf("%+v after %+v", r, s.Signs)
	}
}

func TestAStoppedJobThatAPersonStartsAgainHasTime(t *testing.T) {
	s := newStory("2.3")
	const text = "java.lang.ClassNotFoundException: com.example.Click"
	r, _ := repeat(s, "", text)
	if r.Stop == "" {
		t.Fatalf("%+v", r)
	}
	s.carriesOut(r)
	s.pass(40 * time.Minute)
	s.Signs = Forgive(s.Signs)
	if again, times := repeat(s, "", text); again.Stop == "" || times < 5 {
		t.Errorf("stopped after %d failures: %+v", times, again)
	}
}

func TestJobsFailAlikeIfARuleWouldActOnBoth(t *testing.T) {
	signs := func(texts ...string) []flink.Sign {
		s := newStory("2.3")
		for _, text := range texts {
			s.fails(text)
			s.pass(time.Second)
		}
		return s.Signs
	}
	mine := signs(lostError, askError)
	for _, tc := range []struct {
		other []flink.Sign
		after time.Duration
		want  bool
	}{
		{signs(askError), time.Minute, true},
		{signs(askError), time.Hour, false},
		{signs(lostError, heapError), time.Minute, false}, // any trouble loses TaskManagers
		{nil, time.Minute, false},
	} {
		if got := Alike(mine, tc.other, noon.Add(tc.after)); got != tc.want {
			t.Errorf("after %s, alike with %+v: %t", tc.after, tc.other, got)
		}
	}
}

func TestAHeapThatCannotGrowIsSentToRocksDB(t *testing.T) {
	for backend, advised := range map[string]bool{"": true, "hashmap": true, "rocksdb": false} {
		spec := flink.Spec{}.With(flink.FieldTaskManagerMemory, "2Gi").With(flink.SettingField("state.backend.type"), backend)
		changes, holds := ruleFor("out-of-heap", taskManager).change(Case{Spec: spec, Most: 2 << 30})
		if len(changes) > 0 || strings.Contains(holds, "first give it enough memory to run. Then move the state to disk") != advised {
			t.Errorf("%q: %v, %q", backend, changes, holds)
		}
	}
}
