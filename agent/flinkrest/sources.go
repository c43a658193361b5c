package flinkrest

import (
	"context"
	"errors"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// maxAskedSources bounds the answer of a JobManager.
const maxAskedSources = 256

type sourceAnswer struct {
	Vertex    string `json:"vertex"`
	Operator  string `json:"operator"`
	Anew      bool   `json:"anew"`
	Slot      string `json:"slot"`
	Retention struct {
		Topic  string `json:"topic"`
		Millis int64  `json:"millis"`
	} `json:"retention"`
	Gap *struct {
		Cause    string  `json:"cause"`
		Origin   string  `json:"origin"`
		Position string  `json:"position"`
		Count    float64 `json:"count"`
		Further  float64 `json:"further"`
	} `json:"gap"`
}

// askedSources asks what the JobManager has heard from the systems that a job reads. A failure is none of the observation.
func (c *Client) askedSources(ctx context.Context, endpoint string, job *flink.JobObserved) {
	if hasStarted := job.AllRunning() || job.Restarts > 0 || job.State == flink.JobFailed; !hasStarted {
		return // the start has the JobManager to itself
	}
	var a struct {
		Asking  bool           `json:"asking"`
		Sources []sourceAnswer `json:"sources"`
	}
	if err := c.Tool(ctx, endpoint, "Sources", []string{job.ID}, &a); err != nil && !errors.Is(err, ErrNoTools) {
		c.log.DebugContext(ctx, "it is not known whether the job's sources have their positions", "err", err)
		return
	}
	job.Sources = &flink.SourcesObserved{Asking: a.Asking}
	if a.Sources != nil {
		job.Sources.All = []flink.SourceObserved{}
	}
	for _, s := range a.Sources[:min(len(a.Sources), maxAskedSources)] {
		job.Sources.All = append(job.Sources.All, s.observed())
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
	s := flink.SourceObserved{Operator: a.Operator, Anew: a.Anew}
	s.Slot, s.Vertex = flink.FindingText(a.Slot), flink.FindingText(a.Vertex)
	if millis := a.Retention.Millis; millis > 0 && millis < forEver.Milliseconds() {
		s.Topic, s.Retention = flink.FindingText(a.Retention.Topic), time.Duration(millis)*time.Millisecond
	}
	if g := a.Gap; g != nil {
		s.Position = flink.FindingText(g.Position)
		s.Gap = flink.Finding{Kind: flink.RowsSkipped, Cause: flink.FindingText(g.Cause), Origin: flink.FindingText(g.Origin), Count: g.Count, Of: g.Further}
	}
	return s
}
