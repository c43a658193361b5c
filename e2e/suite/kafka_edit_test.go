//go:build e2e

package suite

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// The warm-up reaches into Flink, and a start that finds nothing prepared only takes longer. So the logs must show it.
func TestKafkaEditIsPrepared(t *testing.T) {
	p := newKafkaPipeline(t, 2)
	often := p.job.Spec.Sizing
	p.job.Start(t)
	p.out.WaitFor(t, p.in)

	p.job.Spec.Sizing = strings.Replace(often, "interval: 2s", "interval: 24h", 1)
	p.job.Upgrade(t)
	p.job.WaitFlink(t, "a checkpoint long before the interval", func(f framework.FlinkJob) bool { return f.Checkpoints > 0 })
	const classes, plan = "the classes that the warm-up has loaded", "the plan that the warm-up has made"
	for role, lines := range map[string][]string{"--jobmanager": {classes, plan}, "--taskmanager=1": {classes}} {
		log := p.env.Run(t, "logs", p.job.Name, role, "--tail", "5000")
		for _, line := range lines {
			if !strings.Contains(log, line) {
				t.Errorf("logs %s do not say that the job gets %s", role, line)
			}
		}
	}

	p.job.Spec.Sizing = often
	p.job.Upgrade(t)
	t.Log(p.out.Check(t, p.in))
}
