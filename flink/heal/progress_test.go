package heal

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestAJobIsStoppedByItsBehaviour(t *testing.T) {
	const refused = "java.net.ConnectException: Connection refused"
	for name, c := range map[string]struct {
		texts        []string      // in turn; # is a number that varies
		saves, hangs time.Duration // after each restart: with checkpoints, then without
		stopped      bool
	}{
		"an exception of its own":        {[]string{"com.example.Refused: closed"}, 0, time.Second, true},
		"numbers that vary":              {[]string{"java.io.IOException: request # failed"}, 0, time.Second, true},
		"two records in turn":            {[]string{"a.B: left", "java.lang.StackOverflowError"}, 0, time.Second, true},
		"a slow loop":                    {[]string{"a.B: no"}, 0, 3 * time.Minute, true},
		"checkpoints before the record":  {[]string{"a.B: no"}, 8 * time.Second, time.Second, true},
		"these and numbers that vary":    {[]string{"a.B: at #"}, 2 * time.Second, time.Second, true},
		"a record that quotes an outage": {[]string{`a.B: cannot parse "Connection refused"`}, 0, time.Second, true},
		"progress":                       {[]string{"a.B: no"}, 15 * time.Second, time.Second, false},
		"a later record each time":       {[]string{"a.B: at #"}, 5 * time.Second, time.Second, false},
		"a network error in the middle":  {[]string{"a.B: no\nCaused by: " + refused + "\nCaused by: c.D: 111"}, 0, time.Second, false},
		"side effects of an outage":      {[]string{"a.B: closed", "a.B: closed", refused}, 0, time.Minute, false},
	} {
		s := newStory("2.3")
		s.Alike = s.Jobs
		for i := 0; s.Now.Sub(noon) < time.Hour && Decide(s.Case).Stop == ""; i++ {
			s.pass(20 * time.Second)
			s.works(c.saves)
			s.look()
			s.pass(c.hangs)
			s.fails(strings.ReplaceAll(c.texts[i%len(c.texts)], "#", fmt.Sprint(i)))
		}
		if r, took := Decide(s.Case), s.Now.Sub(noon); r.Acts() != c.stopped || c.stopped && took > 10*time.Minute {
			t.Errorf("%s: after %s: %+v", name, took, r)
		}
	}
}

func TestABatchJobProgressesByItsFinishedTasks(t *testing.T) {
	for name, c := range map[string]struct {
		done    func(failures int32) int32
		stopped bool
	}{
		"more after each failure": {func(n int32) int32 { return n }, false},
		"always the same":         {func(int32) int32 { return 4 }, true},
		"one is repeated":         {func(n int32) int32 { return 4 + n%2 }, true},
	} {
		s := newStory("2.3")
		for n := int32(0); n < 10 && Decide(s.Case).Stop == ""; n++ {
			s.works(0)
			s.Run.REST.Job.BatchDone = c.done(n)
			s.pass(2 * time.Minute)
			s.look()
			s.fails("a.B: no")
		}
		if r := Decide(s.Case); (r.Stop != "") != c.stopped {
			t.Errorf("%s: %+v", name, r)
		}
	}
}

func TestAJobThatEndsItsTaskManagerIsStopped(t *testing.T) {
	if r, times := repeat(newStory("2.3"), taskManager, "exited with code 134"); r.Stop == "" || times > 10 {
		t.Errorf("after %d minutes: %+v", times, r)
	}
}

func TestRetriesComeEverLater(t *testing.T) {
	var minutes []float64
	for _, stops := range []int{1, 2, 3, 6, 1000} {
		minutes = append(minutes, soon.At(noon, stops).Sub(noon).Minutes())
	}
	if !slices.Equal(minutes, []float64{1, 2, 4, 30, 30}) || !(Retry{}).At(noon, 1).IsZero() {
		t.Errorf("after %v minutes", minutes)
	}
}
