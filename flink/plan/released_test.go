package plan_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// The planner of release eebb9ee4 saved each memory at the end of its story. It would have emptied the job at the next edit.
func TestAnUpgradeEndsARestartThatWasLeftOpen(t *testing.T) {
	const refused = "run 30s; fault preflight com.example.Main: no; order class=com.example.X; run 10s; fault preflight com.example.Main: no; restart --empty; run 10s"
	for name, story := range map[string]string{
		"refused":   refused,
		"suspended": refused + "; order state=suspended; run 10s",
		"failed":    "order switch=cold; run 30s; fault submit-program java.lang.IllegalArgumentException: no; restart --empty; run 20s",
	} {
		t.Run(name, func(t *testing.T) {
			s := newScript()
			s.play(t, strings.Split(story, ";"))
			text, err := os.ReadFile("testdata/memory_eebb9ee4_restart_" + name + ".json")
			if err != nil {
				t.Fatal(err)
			}
			s.w.mem = plan.Memory{}
			if err := json.Unmarshal(text, &s.w.mem); err != nil {
				t.Fatal(err)
			}

			s.play(t, []string{"fault off", "order class=com.example.B state=running", "run 20s"})
			st := s.w.pass().Status
			if st.State != flink.Running || st.ObservedGeneration != s.w.order.Generation || !strings.Contains(st.Restored.Actual, "/savepoints/t1-r1-0/") {
				t.Errorf("the edit has not continued from the job's savepoint: %s", st.Message)
			}
			if got := history.StartOf(*st.History, 1).Outcome; got != flink.IntentLeftOpen {
				t.Errorf("the restart is reported as %q", got)
			}
		})
	}
}
