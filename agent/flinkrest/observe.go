package flinkrest

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/agent/launcher"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// maxOtherJobs bounds how many foreign job ids are told.
const maxOtherJobs = 16

// Observe asks one JobManager for everything that decisions need. Reachable
// means that its overview and its job list got an HTTP answer; Err is the first
// thing that could not be had. States come from the job list alone: what the
// paths of one job say is older. The run in JobObserved.Latest and SilentSince are left to the caller.
func (c *Client) Observe(ctx context.Context, endpoint string, q flink.RESTQuery) flink.REST {
	if endpoint == "" {
		return flink.REST{}
	}
	ctx, cancel := context.WithTimeout(ctx, c.observe)
	defer cancel()
	r := flink.REST{Asked: true}
	note := func(err error) {
		if err != nil && r.Err == "" {
			r.Err = failure.OneLine(err.Error())
		}
	}

	var overview overviewAnswer
	err := c.get(ctx, endpoint, "/overview", &overview)
	note(err)
	if !answered(err) {
		_, r.OtherKeys = errors.AsType[x509.UnknownAuthorityError](err)
		return r
	}
	r.FlinkVersion, r.TaskManagers = overview.Version, overview.TaskManagers
	r.SlotsTotal, r.SlotsFree = overview.SlotsTotal, overview.SlotsFree

	// A stop is asked about before the job list, which says then what became of the job. The other way round a task lost in
	// between would make it a stop that failed, of a job that runs on.
	var stop flink.REST
	var untold error
	if q.TriggerID != "" {
		untold = c.trigger(ctx, endpoint, q, &stop)
	}
	var jobs jobsAnswer
	err = c.get(ctx, endpoint, "/jobs/overview", &jobs)
	note(err)
	r.Reachable = answered(err)
	if err == nil && jobs.Jobs == nil {
		err = fmt.Errorf("GET /jobs/overview: %w: no list of jobs", errNotJSON)
		note(err)
	}
	if err != nil {
		return r
	}
	r.JobsListed = true
	for _, j := range jobs.Jobs {
		switch {
		case j.ID == q.JobID:
			r.Job = j.observed()
		case launcher.IsWarmUpJob(j.ID): // not of the program, and over soon
		case len(r.OtherJobs) < maxOtherJobs:
			r.OtherJobs = append(r.OtherJobs, j.ID)
		}
	}
	if r.Job != nil && !q.Replaced {
		note(c.details(ctx, endpoint, r.Job))
		note(c.wanted(ctx, endpoint, q, r.Job))
	}
	stopped := stop.Trigger != nil && stop.Trigger.Completed && stop.Trigger.Location != "" && stop.Trigger.Failure == nil
	if !q.Shared && !q.Replaced && !stopped && r.Job != nil && (r.Job.State == flink.JobFinished || r.Job.State == flink.JobCanceled) {
		r.Program = c.main(ctx, endpoint)
	}
	r.Trigger, r.TriggerGone = stop.Trigger, stop.TriggerGone
	if q.Archive != "" && (r.Job == nil || r.TriggerGone && flink.JobTerminal(r.Job.State) && r.Job.Latest.IsZero()) {
		if job, program := c.ended(ctx, endpoint, q); job != nil {
			if r.Job == nil {
				r.Program = program
			}
			r.Job, r.Archived = job, true
		}
	}
	note(untold)
	return r
}

// details fills in what the job list does not tell. It goes on past a part that
// cannot be had, and returns the first error. A 404 is none: the job list is ahead of the other paths.
func (c *Client) details(ctx context.Context, endpoint string, job *flink.JobObserved) error {
	var first error
	note := func(err error) {
		if err != nil && status(err) != http.StatusNotFound && first == nil {
			first = err
		}
	}
	ask := func(rest string, into any) bool {
		err := c.get(ctx, endpoint, jobPath(job.ID, rest), into)
		note(err)
		return err == nil
	}

	var vertices verticesAnswer
	if ask("", &vertices) {
		job.Parallelism, job.Vertices, job.BatchDone = vertices.parallelism(), vertices.vertices(), vertices.batchDone()
		if vertices.Type == batch && job.TasksRunning > 0 {
			job.TasksTotal = job.TasksRunning // the others follow when these are done: a batch job runs in stages
		}
	}
	var checkpoints checkpointsAnswer
	err := c.get(ctx, endpoint, jobPath(job.ID, "/checkpoints"), &checkpoints)
	if job.Unread = err != nil && !takesNone(err); !job.Unread {
		job.Latest, job.Restored, job.Completed = checkpoints.latest(), checkpoints.restored(), checkpoints.Counts.Completed
		job.CheckpointFailure, job.RowsInFlight = checkpoints.failure(), checkpoints.rowsInFlight()
		job.LargeState = checkpoints.largeState()
	}
	note(err)
	var wanted requirementsAnswer
	if runs := job.State == flink.JobRunning || job.State == flink.JobCreated; runs && vertices.Type != batch && ask("/resource-requirements", &wanted) {
		job.Wanted = wanted.parallelism()
		wanted.tell(job.Vertices)
	}
	var metrics metricsAnswer
	if !flink.JobTerminal(job.State) && ask("/metrics?get=numRestarts", &metrics) {
		job.Restarts = metrics.count("numRestarts")
	}
	if job.AllRunning() {
		job.WithoutBroker = c.withoutBroker(ctx, endpoint, job)
	}
	if job.State == flink.JobFailed {
		var result resultAnswer
		if ask("/execution-result", &result) && result.Result != nil && result.Result.Failure != nil {
			f := result.Result.Failure
			job.Cause = new(cause(f.Class, f.Stack, vertices.suspect(f.Stack)))
			return first
		}
	}
	var exceptions exceptionsAnswer
	if wantsExceptions(*job) && ask(exceptionsPath, &exceptions) {
		exceptions.tell(job, vertices)
	}
	return first
}

// wanted fills in what only some looks ask for. It goes on past a part that cannot be had, and returns the first error.
func (c *Client) wanted(ctx context.Context, endpoint string, q flink.RESTQuery, job *flink.JobObserved) error {
	var errs [4]error
	if q.Retention {
		errs[0] = c.checkpointing(ctx, endpoint, job)
	}
	if q.State {
		errs[1] = c.state(ctx, endpoint, job)
	}
	if q.Commits {
		errs[2] = c.commits(ctx, endpoint, job)
	}
	if q.Fence && job.State == flink.JobRunning || q.Canceler && (job.State == flink.JobCanceled || job.Cause.IsSaved()) {
		errs[3] = c.fence(ctx, endpoint, job)
	}
	if q.IdleState && job.State == flink.JobRunning && job.Latest.Path != "" {
		c.idleState(ctx, endpoint, job)
	}
	if q.Sources {
		c.askedSources(ctx, endpoint, job)
	}
	c.position(ctx, endpoint, q.Position, job)
	c.replay(ctx, endpoint, q.Replay, job)
	return cmp.Or(errs[:]...)
}

// checkpointing asks how a job takes checkpoints and what becomes of them: its program can say otherwise than its configuration.
func (c *Client) checkpointing(ctx context.Context, endpoint string, job *flink.JobObserved) error {
	var a checkpointingAnswer
	err := c.get(ctx, endpoint, jobPath(job.ID, "/checkpoints/config"), &a)
	if err == nil || takesNone(err) {
		job.CheckpointEvery, job.CheckpointTimeout = a.rhythm()
	}
	switch {
	case takesNone(err), err == nil && a.External != nil && !a.External.Dropped:
		job.Retention = flink.RetentionKept
	case err == nil && a.External != nil:
		job.Retention = flink.RetentionDropped
	case status(err) == http.StatusNotFound: // the job list is ahead
	default:
		return err
	}
	return nil
}

// takesNone reports whether a JobManager said of a job that it takes no checkpoints.
func takesNone(err error) bool {
	e, ok := errors.AsType[*answerError](err)
	return ok && e.Status == http.StatusNotFound && slices.ContainsFunc(e.Chain, func(l failure.Link) bool {
		return strings.Contains(l.Message, "Checkpointing has not been enabled") || strings.Contains(l.Message, "Checkpointing is not enabled for this job")
	})
}

// wantsExceptions keeps the call away from jobs that have nothing to tell: those that never failed.
func wantsExceptions(j flink.JobObserved) bool {
	switch j.State {
	case flink.JobFinished, flink.JobCanceled, flink.JobInitializing:
		return false
	case flink.JobRunning:
		return j.Restarts > 0
	}
	return true
}

func (c *Client) trigger(ctx context.Context, endpoint string, q flink.RESTQuery, r *flink.REST) error {
	var a triggerAnswer
	err := c.get(ctx, endpoint, jobPath(q.JobID, "/savepoints/"+url.PathEscape(q.TriggerID)), &a)
	switch {
	case status(err) == http.StatusNotFound:
		r.TriggerGone = true
		return nil
	case err != nil:
		return err
	case a.Status.ID == "":
		return fmt.Errorf("GET status of trigger %s: %w", q.TriggerID, errNotJSON)
	}
	r.Trigger = a.trigger(q.TriggerID)
	return nil
}
