//go:build e2e && !kind

package suite

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// The commands of docs/operations/dev.md, in an environment that runs already.
func TestKafkaOfTheDevEnvironment(t *testing.T) {
	env := setup(t)
	dev := func(words string) []string {
		return append(strings.Fields("dev "+words), "--dir", filepath.Dir(env.Client.Config))
	}
	orderPie := func(want string) {
		t.Helper()
		env.RunWith(t, `{"product": "pie", "cents": 7}`+"\n", dev("kafka write orders")...)
		framework.Eventually(t, want, func(ctx context.Context) error {
			rows, err := env.Client.Run(ctx, "", dev("kafka read revenue")...)
			return framework.Unless(strings.Count(rows, want) == 1 && strings.Contains(rows, `"tea"`), err, "the topic has %s", rows)
		})
	}
	env.RunFails(t, "dev up --kafka", "", dev("kafka topics")...)
	env.Run(t, dev("up --kafka --flink "+flinkVersion)...)
	env.RunFails(t, "there are orders, revenue", "", dev("kafka read order")...)
	example, err := os.ReadFile("../../docs/examples/kafka/revenue.yaml")
	framework.Must(t, err)
	if flinkVersion == "1.20" {
		example = bytes.Replace(example, []byte("'sink.transaction-naming-strategy' = 'POOLING',"), nil, 1)
	}
	env.RunWith(t, strings.Replace(string(example), `"2.3"`, `"`+flinkVersion+`"`, 1), "apply", "-f", "-", "--wait", timeout)
	orderPie(`{"product":"pie","sold":1,"cents":7}`)

	env.Run(t, dev("down")...)
	env.RunFails(t, "does not answer", "", dev("kafka topics")...)
	env.Run(t, dev("up --flink "+flinkVersion)...)
	orderPie(`{"product":"pie","sold":2,"cents":14}`)
	var status struct{ Kafka struct{ State string } }
	if err := env.Client.JSON(t.Context(), &status, dev("status")...); err != nil || status.Kafka.State != "running" {
		t.Errorf("dev status: %+v, %v", status, err)
	}
}
