package flinkrest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/launcher"
	"github.com/waterwheel-io/waterwheel/flink"
)

const (
	slotsArriveWithin = 300 * time.Millisecond // from registered TaskManagers, after the job has asked for them
	checkpointPoll    = 20 * time.Millisecond  // work after the checkpoint is done again, so its end must be seen soon
	checkpointWait    = 4 * time.Second        // in one call
)

// CheckRescale has the JobManager of a running job build its program at the present parallelism and at that of p, and compare both.
func (c *Client) CheckRescale(ctx context.Context, endpoint, jobID string, p flink.Program, present int32) (flink.RescaleCheck, error) {
	body := bodyOf("CheckRescale", p)
	body.Args = append([]string{jobID, strconv.Itoa(int(present))}, body.Args...)
	var check flink.RescaleCheck
	switch err := c.runTool(ctx, c.program, endpoint, body, &check); {
	case errors.Is(err, ErrNoTools):
		return flink.RescaleCheck{Obstacle: flink.RescaleOlderRun}, nil
	case status(err) != 0 && status(err) != http.StatusServiceUnavailable: // its text may have secrets of the program
		return flink.RescaleCheck{Obstacle: flink.RescaleCheckFailed}, nil
	default:
		return check, wrap("check the rescale", err)
	}
}

// WarmUpSlots runs a small job in the free slots of a run that works. number is different each time in a run. It may fail.
func (c *Client) WarmUpSlots(ctx context.Context, endpoint string, slots, number int32) {
	body := programBody{EntryClass: launcher.Package + ".WarmUp", Parallelism: slots, JobID: launcher.LaterWarmUpJob(number)}
	if err := c.call(ctx, warmUpLimit, http.MethodPost, endpoint, body.path("run"), body, new(any)); err != nil {
		c.log.DebugContext(ctx, "the added TaskManagers are not warmed up", "err", err)
	}
}

// Rescale changes the parallelism of a job at a checkpoint. done is false while that checkpoint is under way: call it again.
func (c *Client) Rescale(ctx context.Context, endpoint string, r flink.Rescaling) (done bool, err error) {
	if r.Vertices != nil && !r.CheckpointFirst {
		if err := c.setParallelism(ctx, endpoint, r); err != nil {
			return false, err
		}
		if err := pause(ctx, slotsArriveWithin); err != nil {
			return false, err
		}
	}
	if done, err = c.checkpointNow(ctx, endpoint, r.JobID, r.TriggerID); !done || err != nil {
		return false, wrap("take a checkpoint", err)
	}
	if r.Vertices != nil && r.CheckpointFirst {
		err = c.setParallelism(ctx, endpoint, r)
	}
	return err == nil, err
}

// setParallelism keeps the lower bound of 1: the job works on with fewer tasks when it loses a TaskManager.
func (c *Client) setParallelism(ctx context.Context, endpoint string, r flink.Rescaling) error {
	body := map[string]any{}
	for id, n := range r.Vertices {
		body[id] = map[string]any{"parallelism": map[string]int32{"lowerBound": 1, "upperBound": n}}
	}
	return wrap("set the parallelism", c.call(ctx, c.timeout, http.MethodPut, endpoint, jobPath(r.JobID, "/resource-requirements"), body, nil))
}

// checkpointNow triggers a checkpoint, once for each id, and waits a while for its end.
func (c *Client) checkpointNow(ctx context.Context, endpoint, jobID, triggerID string) (done bool, err error) {
	if err := c.call(ctx, c.timeout, http.MethodPost, endpoint, jobPath(jobID, "/checkpoints"), map[string]string{"triggerId": triggerID}, nil); err != nil {
		return false, err
	}
	for began := time.Now(); time.Since(began) < checkpointWait; {
		var a triggerAnswer
		if err := c.get(ctx, endpoint, jobPath(jobID, "/checkpoints/"+url.PathEscape(triggerID)), &a); err != nil {
			return false, err
		}
		switch t := a.trigger(triggerID); {
		case t.Failure != nil:
			return false, fmt.Errorf("it failed with %s", t.Failure.Class)
		case t.Completed:
			return true, nil
		}
		if err := pause(ctx, checkpointPoll); err != nil {
			return false, err
		}
	}
	return false, nil
}

func pause(ctx context.Context, d time.Duration) error {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-timer.C:
		return nil
	}
}
