package flinkrest

import (
	"context"
	"net/http"
	"strconv"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/launcher"
	"github.com/waterwheel-io/waterwheel/flink"
)

// warmUpLimit covers a plan of SQL, the upload of the jars, and the time after which WarmUp.java gives up its small job.
const warmUpLimit = 3 * time.Minute

// Options of WarmUp.java. An older one ignores them, and the program too.
const (
	keyWarmUpJob   = "waterwheel.warm-up.job"
	keyWarmUpSlots = "waterwheel.warm-up.slots"
)

// warmUp prepares the processes of a new run for the program's job, so that it starts faster. It may fail.
func (c *Client) warmUp(ctx context.Context, endpoint string, p flink.Program) {
	body := programBody{EntryClass: launcher.Package + ".WarmUp", Parallelism: p.Parallelism}
	if p.WarmUpFor != "" {
		p.Edit = false // with the settings of the start
		body = bodyOf("WarmUp", p)
		body.Settings[keyWarmUpJob] = p.WarmUpFor
		body.Settings[keyWarmUpSlots] = strconv.Itoa(int(max(c.slots(ctx, endpoint), 1)))
	}
	body.JobID = launcher.WarmUpJob
	if err := c.call(ctx, warmUpLimit, http.MethodPost, endpoint, body.path("run"), body, new(any)); err != nil {
		c.log.DebugContext(ctx, "the new run is not warmed up", "err", err)
		return
	}
	// Flink's first answer of each kind is slow too.
	c.Observe(ctx, endpoint, flink.RESTQuery{JobID: launcher.WarmUpJob, Retention: true})
}

// slots is how many a Flink has; 0: it did not answer.
func (c *Client) slots(ctx context.Context, endpoint string) int32 {
	var overview overviewAnswer
	if err := c.get(ctx, endpoint, "/overview", &overview); err != nil {
		return 0
	}
	return overview.SlotsTotal
}
