package diagnose_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/diagnose"
)

func stepsOf(w diagnose.Watch) (all []string) {
	mask := strings.NewReplacer("hunter2", "***").Replace
	for _, s := range w.Graph(sample(0).Load, mask).Steps {
		all = append(all, fmt.Sprintf("%s|%s|%s|line %d|from %v|%.2f/s", s.Kind, s.Title, s.Detail, s.Line, s.Inputs, s.Rate))
	}
	return all
}

func TestAGraphHasTheNamesOfTheSQL(t *testing.T) {
	const source = "Source|beats||line 1|from []|0.00/s"
	for name, test := range map[string]struct {
		description string
		want        []string
	}{
		"GlobalWindowAggregate[4] -> Calc[6] -> Sink: pulse[5]": {
			"[4]:GlobalWindowAggregate(groupBy=[shop], window=[TUMBLE(slice_end=[$slice_end], size=[1 min])])<br/>",
			[]string{source, "Step|Window aggregate|TUMBLE 1 min by shop|line 0|from [0]|0.00/s", "Sink|pulse||line 3|from [1]|0.02/s"},
		},
		"Join[4]": {
			"[4]:Join(joinType=[InnerJoin], where=[(a = 'hunter2')], select=[a])",
			[]string{source, "Step|Join|on a = '***'|line 0|from [0]|0.00/s"},
		},
		"Window(Tumbling(5), Sum) -> (Map -> Sink: a, b: Writer -> b: Committer)": {"", []string{
			source, "Step|Window(Tumbling(5), Sum)|then Map|line 0|from [0]|0.00/s", "Sink|a||line 0|from [1]|-1.00/s", "Sink|b||line 0|from [1]|-1.00/s",
		}},
		"": {"", []string{source, "Step|||line 0|from [0]|0.00/s"}},
	} {
		w := watch(diagnose.Watch{}, 1, 1, func(m minute) { m.window.Name, m.window.Description = name, test.description })
		if got := stepsOf(w); !slices.Equal(got, test.want) {
			t.Errorf("%s:\n%q, want\n%q", name, got, test.want)
		}
	}
}

func TestTheFiguresOfEventTimeAreOfTheLowestWatermark(t *testing.T) {
	w := watch(diagnose.Watch{}, 1, 2, func(m minute) {
		m.window.Watermark, m.counted.Late = m.window.Watermark.Add(-time.Minute), 30*m.n
	})
	if delay, late := w.EventTimeFigures(); delay != 60 || late != 0.5 {
		t.Errorf("delay %v, late %v", delay, late)
	}
	if delay, late := watch(diagnose.Watch{}, 1, 2, noWatermark).EventTimeFigures(); delay >= 0 || late >= 0 {
		t.Errorf("without a watermark: delay %v, late %v", delay, late)
	}
}
