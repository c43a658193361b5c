package admin

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// withLag adds to a job's message that the job is further behind than its spec allows, and why the agent does not scale it.
func withLag(message string, a flink.Autoscale, f flink.Figures, decisions []flink.Decision) string {
	limit := a.LagLimit()
	if limit == 0 || !(f.LagSeconds > limit.Seconds()) { // NaN too
		return message
	}
	lag := (time.Duration(min(math.Ceil(f.LagSeconds), math.MaxInt32)) * time.Second).String()
	if f.LagAtLeast {
		lag = "at least " + lag
	}
	message = fmt.Sprintf("%s. The job is %s behind its sources: maxLag of %s is exceeded", strings.TrimRight(message, ". "), lag, limit)
	for _, d := range decisions {
		if d.By == flink.ByAutoscale && d.Outcome == flink.Advised && d.EndedAt.IsZero() && d.Why != "" {
			return message + ". " + d.Why
		}
	}

	return message
}
