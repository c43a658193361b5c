package flinkrest

import (
	"context"
	"net/url"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

const (
	maxBrokerSources = 4    // that are asked in one look
	maxOperatorName  = 80   // Flink cuts longer ones in the names of metrics
	reconnects       = 0.04 // closed connections per second: more than one in the 30 s or more that Kafka's rates cover
)

var inMetricName = strings.NewReplacer(" ", "_", ".", "_", ":", "_", ",", "_")

// withoutBroker is the name of a source that Kafka does not answer; empty: none is known. A consumer never throws for that, so only
// its metrics tell. One that is idle still gets responses, and one under back pressure closes no connections.
func (c *Client) withoutBroker(ctx context.Context, endpoint string, job *flink.JobObserved) string {
	asked := 0
	for _, v := range job.Vertices {
		source, _, _ := strings.Cut(v.Name, " -> ")
		if !strings.HasPrefix(source, "Source: ") || asked == maxBrokerSources {
			continue
		}
		asked++
		group := inMetricName.Replace(source[:min(len(source), maxOperatorName)]) + ".KafkaSourceReader.KafkaConsumer."
		responses, closed, refused := group+"response-rate", group+"connection-close-rate", group+"failed-authentication-total"
		var answer []struct {
			ID  string  `json:"id"`
			Max float64 `json:"max"`
		}
		query := "/subtasks/metrics?agg=max&get=" + url.QueryEscape(responses+","+closed+","+refused)
		if c.get(ctx, endpoint, jobPath(job.ID, "/vertices/"+v.ID+query), &answer) != nil {
			continue
		}
		values := map[string]float64{}
		for _, m := range answer {
			values[m.ID] = m.Max
		}
		if rate, known := values[responses]; known && rate == 0 && values[closed] > reconnects && values[refused] == 0 {
			return source
		}
	}
	return ""
}
