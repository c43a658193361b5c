package figures

import (
	"cmp"
	"iter"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Health is the state of jobs and clusters at /metrics. Unlike figures it exists also for a job that does not run.
type Health struct {
	Jobs     iter.Seq[Job]
	Clusters iter.Seq2[string, bool] // that have joined, and whether each is connected
	MaxJobs  int                     // 0: MaxExported
	// DeletedSlots counts the replication slots that the deleted jobs of a name have left. It may be nil.
	DeletedSlots iter.Seq2[Name, int]
}

// Job is what Health needs to know of one.
type Job struct {
	Name
	Wanted bool          // it is neither suspended nor being deleted
	MaxLag time.Duration // 0: it has none
	Status flink.Status  // zero: its cluster is not connected
	Cost   flink.Cost
	// Reason is why it needs a person, as package report has it; empty: it needs none.
	Reason, Severity string
}

var (
	jobState       = describe("state", "1 for the job's state. It is Unknown while the job's cluster is not connected.", "state")
	jobDown        = describe("down", "1 if the job should run and does not.")
	jobStalled     = describe("stalled", "1 if the job's condition Stalled is True.")
	jobNeedsPerson = describe("needs_person", "1 while the job needs a person, with the reason and severity of its summary.", "reason", "severity")
	jobStopped     = describe("stopped", "1 while healing keeps the job stopped, with the rule that decided it.", "rule")
	jobFinding     = describe("finding", "1 for each kind of finding that the job has, unless it is silenced.", "kind", "harms_output")
	jobFailedAt    = describe("last_failure_timestamp_seconds", "When the job last began to fail, in any run.")
	jobMaxLag      = describe("max_lag_seconds", "How far the job may fall behind: spec.autoscale.maxLag.")
	deletedSlots   = describe("deleted_slots", "Replication slots that a deleted job has left, until a person acknowledges them.")
	statesLeftOut  = prometheus.NewDesc("waterwheel_job_states_not_exported", "Jobs whose state is left out here, since there are too many.", nil, nil)
	connected      = prometheus.NewDesc("waterwheel_cluster_connected", "1 if the agent of a cluster that has joined is connected.", []string{"cluster"}, nil)
)

// Describe implements prometheus.Collector.
func (Health) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		jobState, jobDown, jobStalled, jobNeedsPerson, jobStopped, jobFinding, jobFailedAt, jobMaxLag, deletedSlots, statesLeftOut, connected,
		reservedCores, reservedMemory, storedBytes,
	} {
		to <- d
	}
}

// Collect implements prometheus.Collector. Jobs that are down or stalled have a MaxJobs of their own, so that healthy jobs
// never hide them from alerts.
func (h Health) Collect(to chan<- prometheus.Metric) {
	for name, up := range h.Clusters {
		to <- prometheus.MustNewConstMetric(connected, prometheus.GaugeValue, oneIf(up), name)
	}
	count, inNeed := map[bool]int{}, map[string]int{}
	limit, omitted := cmp.Or(h.MaxJobs, MaxExported), 0.0
	for j := range h.Jobs {
		unhealthy := j.down() || j.stalled() || slices.ContainsFunc(j.Status.Findings, func(f flink.Finding) bool { return f.Kind != flink.NotWatched })
		if count[unhealthy]++; count[unhealthy] <= limit {
			j.collect(to)
		} else {
			omitted++
		}
		if j.Reason != "" && inNeed[j.Severity] < limit {
			inNeed[j.Severity]++
			to <- j.gauge(jobNeedsPerson, 1, j.Reason, j.Severity)
		}
	}
	omitted += h.collectDeleted(to, limit)
	to <- prometheus.MustNewConstMetric(statesLeftOut, prometheus.GaugeValue, omitted)
}

// collectDeleted returns how many jobs it has left out.
func (h Health) collectDeleted(to chan<- prometheus.Metric, limit int) (omitted float64) {
	if h.DeletedSlots == nil {
		return 0
	}
	for name, slots := range h.DeletedSlots {
		if limit == 0 {
			omitted++
			continue
		}
		limit--
		to <- name.gauge(deletedSlots, float64(slots))
	}
	return omitted
}

func (j Job) collect(to chan<- prometheus.Metric) {
	j.collectCost(to)
	if j.Status.State == "" {
		to <- j.gauge(jobState, 1, string(flink.Unknown))
		return
	}
	to <- j.gauge(jobState, 1, string(j.Status.State))
	to <- j.gauge(jobDown, oneIf(j.down()))
	to <- j.gauge(jobStalled, oneIf(j.stalled()))
	if rule := j.stoppedBy(); rule != "" {
		to <- j.gauge(jobStopped, 1, rule)
	}
	told := map[flink.FindingKind]bool{}
	for _, f := range j.Status.Findings {
		if f.Kind.IsKnown() && !f.Silenced && !told[f.Kind] {
			told[f.Kind] = true
			to <- j.gauge(jobFinding, 1, string(f.Kind), strconv.FormatBool(f.Kind.HarmsOutput()))
		}
	}
	if at := j.failedAt(); !at.IsZero() {
		to <- j.gauge(jobFailedAt, float64(at.Unix()))
	}
	if j.MaxLag > 0 {
		to <- j.gauge(jobMaxLag, j.MaxLag.Seconds())
	}
}

func (j Job) down() bool {
	switch s := j.Status; s.State {
	case "", flink.Running, flink.Finished:
		return false
	case flink.Upgrading:
		return j.Wanted && s.Flink.TasksRunning < max(s.Flink.TasksTotal, 1)
	default:
		return j.Wanted
	}
}

func (j Job) stalled() bool { return j.Status.Condition(flink.ConditionStalled).Status == flink.True }

// stoppedBy is the rule of healing that keeps the job stopped; empty: none does.
func (j Job) stoppedBy() string {
	if j.Status.State != flink.Failed || !j.Wanted {
		return ""
	}
	for _, d := range slices.Backward(j.Status.Decisions) {
		startedSince := func(t flink.Transition) bool { return t.State == flink.Starting && t.At.After(d.At) }
		if d.Outcome == flink.Stopped && !slices.ContainsFunc(j.Status.Transitions, startedSince) {
			return d.Rule
		}
	}
	return ""
}

// failedAt is when the job last became Failing; zero: its transitions do not tell.
func (j Job) failedAt() time.Time {
	all := j.Status.Transitions
	for i := len(all) - 1; i > 0; i-- {
		if t, before := all[i], all[i-1]; t.State == flink.Failing && before.State != flink.Failing {
			return t.At
		}
	}
	return time.Time{}
}
