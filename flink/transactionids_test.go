package flink_test

import (
	"cmp"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestManyTransactionalIDsAreTold(t *testing.T) {
	const exact = ", 'sink.delivery-guarantee' = 'exactly-once'"
	for name, c := range map[string]struct {
		spec          flink.Spec
		options, want string
	}{
		"eight tasks":        {flink.Spec{Parallelism: 8}, exact, ""},
		"nine tasks":         {flink.Spec{Parallelism: 9}, exact, "= 'POOLING'"},
		"a short interval":   {flink.Spec{Checkpointing: flink.Checkpointing{Interval: "1s"}}, exact, "0.6 million"},
		"scaled up":          {flink.Spec{Autoscale: flink.Autoscale{Mode: flink.TuningOn, MaxParallelism: 200}}, exact, "12.1 million"},
		"a narrow sink":      {flink.Spec{Parallelism: 200}, exact + ", 'sink.parallelism' = '2'", ""},
		"pooled":             {flink.Spec{Parallelism: 200}, exact + ", 'sink.transaction-naming-strategy' = 'pooling'", ""},
		"no transactions":    {flink.Spec{Parallelism: 200}, "", ""},
		"an older connector": {flink.Spec{Parallelism: 200, FlinkVersion: "1.20"}, exact, "needs Flink 2"},
	} {
		c.spec.FlinkVersion = cmp.Or(c.spec.FlinkVersion, "2.3")
		c.spec.SQL = "CREATE TABLE sums (n INT) WITH ('connector' = 'kafka'" + c.options + "); INSERT INTO sums VALUES (1);"
		if got := strings.Join(flink.Notes(c.spec), "\n"); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
