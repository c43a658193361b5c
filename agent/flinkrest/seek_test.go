package flinkrest_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestASharedFlinkMovesASourceOnlyIfItsLauncherHasThatStep(t *testing.T) {
	const ofFirstRelease, withSteps = `{}`, `{"steps":["guard","seek","records"]}`
	for _, c := range []struct {
		name, answer string
		seek         flink.Seek
		refused      bool
	}{
		{"1.0 would start the job at its old position", ofFirstRelease, flink.Seek{To: "oldest"}, true},
		{"1.0 skips records", ofFirstRelease, flink.Seek{Skips: "0:7"}, false},
		{"a launcher with the step moves the source", withSteps, flink.Seek{To: "oldest"}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, "2.3.0").says(plan, 200, fmt.Sprintf(`{"plan":{"name":%q}}`, c.answer)).
				says("POST /jars/u1-t1-r1.jar/run", 200, `{"jobid":"`+job1+`"}`)
			p := flink.Program{EntryClass: "M", Seek: c.seek, Seat: &flink.Seat{Jar: "u1-t1-r1.jar"}}
			err := client().Submit(t.Context(), w.URL, flink.Submission{Program: p, JobID: job1})
			r, refused := errors.AsType[*flink.Refusal](err)
			saysWhatToDo := refused && strings.Contains(r.Error(), "spec.shareWith")
			if saysWhatToDo != c.refused || !refused && err != nil {
				t.Errorf("got %v", err)
			}
		})
	}
}
