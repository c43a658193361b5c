package cli

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func TestASkipSucceedsOnlyBehindItsRecords(t *testing.T) {
	for _, c := range []struct {
		outcome  flink.IntentOutcome
		state    flink.JobState
		skipping string
		says     string // empty: the wait goes on
		fails    bool
	}{
		{"", flink.Running, flink.SkipsAhead, "", false},
		{flink.IntentDone, flink.Running, flink.SkipsAhead, "", false},
		{flink.IntentDone, flink.Running, flink.SkipsPassed, "has passed what it was to skip", false},
		{flink.IntentDone, flink.Running, "", "not known whether it has passed", false},
		{"", flink.Failing, flink.SkipsAhead, "stays open", true},
		{flink.IntentDone, flink.Failing, flink.SkipsAhead, "but fails again", true},
		{flink.IntentDone, flink.Failing, flink.SkipsPassed, "but fails again", true},
	} {
		var out bytes.Buffer
		s := seeking{cmd: &cobra.Command{}, name: "buys"}
		s.cmd.SetOut(&out)
		summary := flinkv1.Summary_builder{NeedsPerson: c.state == flink.Failing}.Build()
		status := flinkv1.JobStatus_builder{State: string(c.state), Skipping: c.skipping, Run: 2, RecordedRestart: 1, Summary: summary}.Build()
		request := flink.Intent{ID: flink.IntentID{Restart: 1}, Kind: flink.IntentSeek, Seek: flink.Seek{Skips: "buys:0:7"}, AfterRun: 1, Outcome: c.outcome}

		isOver, err := s.tellOutcome(flinkv1.Job_builder{Status: status}.Build(), request)
		if said := fmt.Sprint(out.String(), err); isOver != (c.says != "") || (err != nil) != c.fails || !strings.Contains(said, c.says) {
			t.Errorf("%+v: over is %t, and it says %s", c, isOver, said)
		}
	}
}

func TestOnlyAListWithinTheBoundIsSkipped(t *testing.T) {
	for places, isTaken := range map[string]bool{"buys:0:7+9": true, "buys:0:7-9": false, "": false, "(withheld)": false, "none,buys:0:7": false} {
		s := seeking{seek: flink.Seek{Failing: 2}}
		if err := s.takeFailing(places); (err == nil) != isTaken || isTaken && s.seek != (flink.Seek{Skips: places}) {
			t.Errorf("%q: got %+v, %v", places, s.seek, err)
		}
	}
}
