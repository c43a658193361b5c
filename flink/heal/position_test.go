package heal

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// checkpoints has the job run for a time, complete a checkpoint, and answer for its position if it is asked.
func (s *story) checkpoints(after time.Duration, digest string, complete bool) {
	s.works(0)
	s.look()
	s.pass(after)
	j := s.Run.REST.Job
	j.Completed, j.Latest = j.Completed+1, flink.Snapshot{Path: "s3://b/chk", CompletedAt: s.Now}
	if AskPosition(s.Signs, s.Spec).Wanted {
		j.Position = flink.Position{At: s.Now, Digest: digest, Complete: complete}
	}
	s.look()
	j.Position = flink.Position{}
}

func TestProgressIsJudgedByThePositionOfTheSources(t *testing.T) {
	const claim, doubt = "makes no progress", "no checkpoint shows whether its sources advance"
	advances := func(n int) string { return fmt.Sprint(n) }
	stands := func(int) string { return "7" }
	none := func(int) string { return "" }
	for name, c := range map[string]struct {
		text     string // # is a number that varies
		runs     time.Duration
		digest   func(failures int) string
		complete bool
		stop     string
	}{
		"it advances between failures":     {"a.B: no", 5 * time.Second, advances, true, ""},
		"it advances only now and then":    {"a.B: no", time.Second, func(n int) string { return fmt.Sprint(n / 5) }, true, ""},
		"one source advances":              {"a.B: no", time.Second, advances, false, ""},
		"the same record":                  {"a.B: no", 5 * time.Second, stands, true, claim},
		"the same record, after a minute":  {"a.B: no", time.Minute, stands, true, claim},
		"the same record with other texts": {"a.B: at #", 6 * time.Second, stands, true, claim},
		"it advances up to a record":       {"a.B: no", 5 * time.Second, func(n int) string { return fmt.Sprint(min(n, 4)) }, true, claim},
		"an idle job that rarely fails":    {"a.B: no", 5 * time.Minute, stands, true, ""},
		"no position":                      {"a.B: no", 5 * time.Second, none, false, doubt},
		"only some sources have one":       {"a.B: no", 5 * time.Second, stands, false, doubt},
		"no position, and long runs":       {"a.B: no", 15 * time.Second, none, false, ""},
	} {
		s := newStory("2.3")
		for n := 0; s.Now.Sub(noon) < time.Hour && Decide(s.Case).Stop == ""; n++ {
			s.pass(20 * time.Second)
			s.checkpoints(c.runs, c.digest(n), c.complete)
			s.pass(time.Second)
			s.fails(strings.ReplaceAll(c.text, "#", fmt.Sprint(n)))
		}
		r, took := Decide(s.Case), s.Now.Sub(noon)
		if (r.Stop == "") != (c.stop == "") || !strings.Contains(r.Stop, c.stop) || r.Stop != "" && took > 10*time.Minute {
			t.Errorf("%s: after %s: %+v", name, took, r)
		}
		if c.stop == doubt && strings.Contains(r.Symptom+r.Evidence+r.Stop, "no progress") {
			t.Errorf("%s: it claims what is not known: %+v", name, r)
		}
	}
}

func TestALaterPositionSpeaksForOneThatWasNotRead(t *testing.T) {
	s := newStory("2.3")
	for n := 0; n < 20 && Decide(s.Case).Stop == ""; n++ {
		s.pass(20 * time.Second)
		if n == 5 {
			s.checkpoints(time.Second, "", false)
		} else {
			s.checkpoints(time.Second, "7", true)
		}
		s.fails("a.B: no")
	}
	if r := Decide(s.Case); !strings.Contains(r.Stop, "makes no progress") {
		t.Errorf("%+v", r)
	}
}

func TestThePositionIsReadOnlyWhileAStopMayFollow(t *testing.T) {
	s := newStory("2.3")
	s.fails("java.net.ConnectException: Connection refused")
	if q := AskPosition(s.Signs, s.Spec); q.Wanted {
		t.Errorf("after a network error: %+v", q)
	}
	s.pass(time.Second)
	s.fails("a.B: no")
	if q := AskPosition(s.Signs, s.Spec); !q.Wanted {
		t.Errorf("after a failure: %+v", q)
	}
	s.checkpoints(time.Second, "1", true)
	if q := AskPosition(s.Signs, s.Spec); q.Wanted {
		t.Errorf("after progress: %+v", q)
	}
}

func TestRandomRowsAreToldFromOtherSources(t *testing.T) {
	s := newStory("2.3")
	s.fails("a.B: no")
	for connector, want := range map[string]bool{"datagen": true, "kafka": false} {
		spec := flink.Spec{SQL: "CREATE TABLE t (n INT) WITH ('connector' = '" + connector + "'); INSERT INTO u SELECT 'datagen' FROM t"}
		if q := AskPosition(s.Signs, spec); q.Generated != want {
			t.Errorf("%s: %+v", connector, q)
		}
	}
}
