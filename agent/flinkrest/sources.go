package flinkrest

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// maxAskedSources bounds the answer of a JobManager.
const maxAskedSources = 256

type sourceAnswer struct {
	Vertex    string     `json:"vertex"`
	Operator  string     `json:"operator"`
	Anew      bool       `json:"anew"`
	Slot      string     `json:"slot"`
	Unknown   string     `json:"unknown"`
	Unsaved   []string   `json:"unsaved"`
	Past      pastAnswer `json:"past"`
	Retention struct {
		Topic  string `json:"topic"`
		Millis int64  `json:"millis"`
		Table  string `json:"table"`
		Most   int32  `json:"most"`
	} `json:"retention"`
	captureAnswer
	Gap *struct {
		Cause     string  `json:"cause"`
		Suspected bool    `json:"suspected"`
		Origin    string  `json:"origin"`
		Position  string  `json:"position"`
		Count     float64 `json:"count"`
		Further   float64 `json:"further"`
	} `json:"gap"`
}

// watchEvery is how often a JobManager is asked that has given all answers, and keeps watching its sources.
const watchEvery = time.Minute

// watchStartEvery is the same while a source has not come to the changes of its database yet, or past a record to skip.
const watchStartEvery = 5 * time.Second

// restore is one start of the tasks of a job.
type restore struct {
	jobID              string
	restarts, atMillis int64
}

func restoreOf(job *flink.JobObserved) restore {
	r := restore{jobID: job.ID, restarts: int64(job.Restarts)}
	if job.Restored != nil {
		r.atMillis = job.Restored.At.UnixMilli()
	}
	return r
}

// sourceWatches are the times of such answers. In the planner's memory, each would cost a write of the job's record.
type sourceWatches struct {
	mu       sync.Mutex
	answered map[restore]time.Time
}

func (w *sourceWatches) isDue(r restore) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return time.Since(w.answered[r]) >= watchEvery
}

func (w *sourceWatches) noteAnswer(r restore, isStarting bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	maps.DeleteFunc(w.answered, func(_ restore, at time.Time) bool { return time.Since(at) >= watchEvery })
	w.answered[r] = time.Now()
	if isStarting {
		w.answered[r] = time.Now().Add(watchStartEvery - watchEvery)
	}
}

// askedSources asks what the JobManager has heard from the systems that a job reads. A failure is none of the observation.
func (c *Client) askedSources(ctx context.Context, endpoint string, job *flink.JobObserved) {
	if hasStarted := job.AllRunning() || job.Restarts > 0 || job.State == flink.JobFailed; !hasStarted {
		return // the start has the JobManager to itself
	}
	if !c.watches.isDue(restoreOf(job)) {
		return
	}
	var a struct {
		Watching bool           `json:"watching"`
		Asking   bool           `json:"asking"`
		Sources  []sourceAnswer `json:"sources"`
		Claims   []claimAnswer  `json:"claims"`
		Skipping string         `json:"skipping"`
	}
	if err := c.Tool(ctx, endpoint, "Sources", []string{job.ID}, &a); err != nil && !errors.Is(err, ErrNoTools) {
		c.log.DebugContext(ctx, "it is not known whether the job's sources have their positions", "err", err)
		return
	}
	if a.Watching && !a.Asking {
		c.watches.noteAnswer(restoreOf(job), a.Skipping == flink.SkipsAhead || slices.ContainsFunc(a.Sources, sourceAnswer.isStarting))
	}
	job.Sources = &flink.SourcesObserved{Asking: a.Asking, Watching: a.Watching, Omitted: max(len(a.Sources)-maxAskedSources, 0)}
	job.Sources.Claims = claimsOf(a.Claims)
	if a.Skipping == flink.SkipsAhead || a.Skipping == flink.SkipsPassed {
		job.Sources.Skipping = a.Skipping
	}
	if a.Sources != nil {
		job.Sources.All = []flink.SourceObserved{}
	}
	for _, s := range a.Sources[:min(len(a.Sources), maxAskedSources)] {
		job.Sources.All = append(job.Sources.All, s.observed())
		s.addSlotsTo(job.Sources)
		for _, offsets := range s.Unsaved {
			job.Sources.Unsaved = append(job.Sources.Unsaved, flink.FindingText(offsets))
		}
	}
}

// TopicEnds are the sums of the end offsets of the topics that a job reads, by the vertex of their source.
func (c *Client) TopicEnds(ctx context.Context, endpoint, jobID string) (map[string]float64, error) {
	var ends map[string]float64
	err := c.Tool(ctx, endpoint, "Sources", []string{jobID, "ends"}, &ends)
	return ends, err
}

func (a sourceAnswer) observed() flink.SourceObserved {
	const forEver = 100 * 365 * 24 * time.Hour
	s := flink.SourceObserved{Operator: a.Operator, Anew: a.Anew, Unknown: flink.FindingText(a.Unknown), Past: a.Past.observed()}
	s.Slot, s.Vertex = flink.FindingText(a.Slot), flink.FindingText(a.Vertex)
	if millis := a.Retention.Millis; millis > 0 && millis < forEver.Milliseconds() {
		s.Topic, s.Retention = flink.FindingText(cmp.Or(a.Retention.Topic, a.Retention.Table)), time.Duration(millis)*time.Millisecond
		s.IsTable, s.MostSnapshots = a.Retention.Table != "", max(a.Retention.Most, 0)
	}
	a.addTo(&s)
	if g := a.Gap; g != nil {
		s.Position = flink.FindingText(g.Position)
		s.Gap = flink.Finding{Kind: flink.RowsSkipped, Cause: flink.FindingText(g.Cause), Origin: flink.FindingText(g.Origin), Count: g.Count, Of: g.Further}
		if g.Suspected {
			s.Gap.Kind = flink.RowsMayBeSkipped
		}
	}
	return s
}
