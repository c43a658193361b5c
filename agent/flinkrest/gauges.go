package flinkrest

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// How many vertices of a job are measured. Those after the first say little that the first do not, unless they are sources.
const maxMeasured, maxMeasuredSources = 16, 64

// Metrics of each task: over the last minute, and since its start.
const (
	busyLately    = "busyTimeMsPerSecond"
	blockedLately = "backPressuredTimeMsPerSecond"
	idleLately    = "idleTimeMsPerSecond"
	busyTotal     = "accumulateBusyTimeMs"
	blockedTotal  = "accumulateBackPressuredTimeMs"
	idleTotal     = "accumulateIdleTimeMs"
	readTotal     = "numRecordsIn"
)

// Metrics of a source, which has its name before them.
const (
	ofSource      = "Source__"
	emittedLately = "numRecordsOutPerSecond"
	emittedTotal  = "numRecordsOut"
	pending       = "pendingRecords"
	ageAtEmit     = "currentEmitEventTimeLag"
	ageAtFetch    = "currentFetchEventTimeLag" // change capture and lakes have only this one
)

var (
	taskMetrics   = []string{busyLately, blockedLately, idleLately, busyTotal, blockedTotal, idleTotal, readTotal}
	sourceMetrics = []string{emittedLately, emittedTotal, pending, ageAtEmit, ageAtFetch}
	// KafkaSource and FlinkKafkaConsumer have one such metric for each partition, also for an empty one.
	partitionMetric = regexp.MustCompile(`\.topic\.([^.]+)\.partition\.(\d+)\.currentOffsets?$`)
)

// Gauges asks a job which metrics it has: Flink answers with nothing if one name of a request is missing. A vertex whose
// metrics cannot be listed yet has no names.
func (c *Client) Gauges(ctx context.Context, endpoint, jobID string) (flink.Gauges, error) {
	var job countsAnswer
	if err := c.get(ctx, endpoint, jobPath(jobID, ""), &job); err != nil {
		return nil, wrap("read the job", err)
	}
	c.awaitFetch(ctx)
	var all flink.Gauges
	for i, v := range job.Vertices {
		if v.finished() || i >= maxMeasured && (!v.source() || len(all) >= maxMeasuredSources) {
			continue
		}
		offered := c.aggregates(ctx, endpoint, metricsOf(jobID, v.ID))
		g := gaugeOf(v.ID, offered)
		g.OfRows = rowMetrics(v, offered)
		all = append(all, g)
	}
	return all, wrap("list metrics", ctx.Err())
}

func gaugeOf(vertex string, offered []aggregate) flink.Gauge {
	g := flink.Gauge{Vertex: vertex}
	for _, m := range offered {
		source := strings.HasPrefix(m.ID, ofSource)
		switch {
		case slices.Contains(taskMetrics, m.ID), source && slices.Contains(sourceMetrics, m.name()):
			g.Names = append(g.Names, m.ID)
		case source && partitionMetric.MatchString(m.ID):
			g.Partitions++
		}
	}
	return g
}

func metricsOf(jobID, vertex string) string {
	return jobPath(jobID, "/vertices/"+vertex+"/subtasks/metrics")
}
