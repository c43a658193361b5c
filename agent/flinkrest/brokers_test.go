package flinkrest_test

import (
	"fmt"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestASourceWithoutABrokerIsSeenInItsMetrics(t *testing.T) {
	const group = "Source__KafkaSource-db_src.KafkaSourceReader.KafkaConsumer."
	rates := func(responses, closed, refused float64) string {
		return fmt.Sprintf(`[{"id":"%[1]sresponse-rate","max":%[2]f},{"id":"%[1]sconnection-close-rate","max":%[3]f},{"id":"%[1]sfailed-authentication-total","max":%[4]f}]`,
			group, responses, closed, refused)
	}
	for name, c := range map[string]struct{ metrics, want string }{
		"no broker":             {rates(0, 1, 0), "Source: KafkaSource-db.src"},
		"one of several":        {rates(2, 1, 0), ""},
		"back pressure":         {rates(0, 0, 0), ""},
		"an idle connection":    {rates(0, 1.0/30, 0), ""},
		"a wrong password":      {rates(0, 1, 3), ""},
		"another kind of input": {"[]", ""},
	} {
		w := newWorld(t, "2.3.0").says("GET /overview", 200, "{}").
			says("GET /jobs/overview", 200, `{"jobs":[{"jid":"`+job1+`","state":"RUNNING","tasks":{"total":1,"running":1}}]}`).
			says("GET /jobs/ID", 200, `{"vertices":[{"id":"`+job2+`","name":"Source: KafkaSource-db.src -> Calc[2]","parallelism":1}]}`).
			says("GET /jobs/ID/vertices/ID/subtasks/metrics?agg=max&get="+group+"response-rate%2C"+group+"connection-close-rate%2C"+group+"failed-authentication-total", 200, c.metrics)
		if got := client().Observe(t.Context(), w.URL, flink.RESTQuery{JobID: job1}).Job.WithoutBroker; got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
