package flinkrest

import (
	"context"
	"encoding/json"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// keyReplay is the global job parameter in which the SQL runner names the last replay.
const keyReplay = "waterwheel.replay"

const (
	maxReplayedSources = 16  // that are measured
	maxSourceName      = 200 // bytes that are kept to find its vertex
)

// replayAnswer is what a check of SQL says about a replay.
type replayAnswer struct {
	Offered   bool     `json:"offered"`
	Accepted  bool     `json:"accepted"`
	Operators []string `json:"operators"`
	Notes     []string `json:"notes"`
	Obstacle  string   `json:"obstacle"`
}

func (a replayAnswer) offer() flink.ReplayOffer {
	if !a.Offered && !a.Accepted {
		return flink.ReplayOffer{Obstacle: failure.OneLine(a.Obstacle)}
	}
	var sentences []string
	for _, note := range a.Notes {
		sentences = append(sentences, capitalized(strings.TrimSuffix(note, ".")))
	}
	notes := failure.OneLine(strings.Join(sentences, ". "))
	if len(a.Operators) > 0 {
		notes = strings.TrimSuffix("These start empty: "+listed(a.Operators)+". "+notes, ". ")
	}
	return flink.ReplayOffer{Offered: a.Offered, Accepted: a.Accepted, Notes: notes}
}

// capitalized makes a sentence of a line of the report that begins with the word "source".
func capitalized(note string) string {
	if rest, is := strings.CutPrefix(note, "source "); is {
		return "Source " + rest
	}
	return note
}

// replay answers a query about the replay of a job. The answer is only a note, so a failure is none of the observation.
func (c *Client) replay(ctx context.Context, endpoint string, q *flink.ReplayQuery, job *flink.JobObserved) {
	if q == nil || !job.AllRunning() {
		return
	}
	var counts countsAnswer
	err := c.get(ctx, endpoint, jobPath(job.ID, ""), &counts)
	// The job list is ahead of the other paths, and a job that waits for slots shows no parameters.
	isDeployed := slices.ContainsFunc(counts.Vertices, func(v vertexCounts) bool { return v.Tasks.Running > 0 })
	switch {
	case err != nil || !isDeployed:
	case q.Start:
		job.Replay.Start, err = c.replayStart(ctx, endpoint, job.ID)
	default:
		job.Replay.Counted = c.countSources(ctx, endpoint, job.ID, replayedVertices(counts.Vertices, q.Operators))
	}
	if err != nil {
		c.log.DebugContext(ctx, "it is not known whether the job replays", "err", err)
	}
}

func (c *Client) replayStart(ctx context.Context, endpoint, jobID string) (*flink.ReplayStart, error) {
	var a struct {
		Execution struct {
			Parameters map[string]string `json:"user-config"`
		} `json:"execution-config"`
	}
	if err := c.get(ctx, endpoint, jobPath(jobID, "/config"), &a); err != nil {
		return nil, err
	}
	return new(readReplayStart(a.Execution.Parameters[keyReplay])), nil
}

// readReplayStart reads the parameter. Anything else than the runner writes is no replay.
func readReplayStart(parameter string) flink.ReplayStart {
	var a struct {
		ID      string `json:"id"`
		Began   int64  `json:"began"`
		Sources []struct {
			Operator string `json:"operator"`
			Records  int64  `json:"records"`
		} `json:"sources"`
	}
	err := json.Unmarshal([]byte(parameter), &a)
	began := time.UnixMilli(a.Began).UTC()
	isTime := a.Began > 0 && began.Year() <= 9999 // a later one has no JSON form
	if err != nil || !flink.IsChangeID(a.ID) || !isTime {
		return flink.ReplayStart{}
	}
	start := flink.ReplayStart{ID: a.ID, BeganAt: began}
	for _, source := range a.Sources[:min(len(a.Sources), maxReplayedSources)] {
		name := strings.ToValidUTF8(source.Operator[:min(len(source.Operator), maxSourceName)], "")
		start.Operators = append(start.Operators, name)
		if source.Records < 0 || start.Records < 0 {
			start.Records = -1
		} else {
			start.Records += source.Records
		}
	}
	return start
}

// replayedVertices are those of the named sources. The number in such a name can change with an edit: if a name is not found,
// all sources count.
func replayedVertices(all []vertexCounts, operators []string) []vertexCounts {
	var found []vertexCounts
	for _, name := range operators {
		if i := slices.IndexFunc(all, func(v vertexCounts) bool { return strings.HasPrefix(v.Name, name) }); i >= 0 {
			found = append(found, all[i])
		}
	}
	if len(found) == 0 || len(found) < len(operators) {
		found = slices.DeleteFunc(slices.Clone(all), func(v vertexCounts) bool { return !strings.Contains(v.Name, "Source: ") })
	}
	return found[:min(len(found), maxReplayedSources)]
}

// countSources reads the metrics of the sources that have not finished.
func (c *Client) countSources(ctx context.Context, endpoint, jobID string, sources []vertexCounts) flink.Counted {
	if len(sources) == 0 {
		return flink.Counted{}
	}
	all := flink.Counted{At: time.Now()}
	for _, v := range sources {
		if v.finished() {
			continue
		}
		var seen []aggregate
		path := metricsOf(jobID, v.ID)
		if names := gaugeOf(v.ID, c.aggregates(ctx, endpoint, path)).Names; len(names) > 0 {
			seen = c.aggregates(ctx, endpoint, path+"?get="+url.QueryEscape(strings.Join(names, ","))+"&agg=min,max,sum")
		}
		counted := v.counted(seen)
		counted.Name = "" // it is long, and would be saved
		all.Vertices = append(all.Vertices, counted)
	}
	return all
}
