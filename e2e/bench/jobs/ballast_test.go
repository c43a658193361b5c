//go:build e2e

package jobs

import (
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

// addBallast gives a job a second statement that keeps so many MiB in RocksDB, as random values of 1 KiB.
func addBallast(t *testing.T, broker *kafka.Broker, job *framework.Job, mib int) {
	t.Helper()
	client, random := broker.Client(t), rand.NewChaCha8([32]byte{})
	for range mib {
		records := make([]*kgo.Record, 1024)
		for i := range records {
			var value [768]byte
			_, _ = random.Read(value[:]) // never fails
			records[i] = &kgo.Record{Topic: "ballast", Value: base64.StdEncoding.AppendEncode(nil, value[:])}
		}
		framework.Must(t, client.ProduceSync(t.Context(), records...).FirstErr())
	}
	job.Spec.SQL = fmt.Sprintf(`CREATE TABLE ballast (v STRING, id BIGINT METADATA FROM 'offset' VIRTUAL) WITH ('connector' = 'kafka',
  'topic' = 'ballast', 'format' = 'raw', 'scan.startup.mode' = 'earliest-offset', 'properties.group.id' = 'ballast', %s);
CREATE TABLE kept (id BIGINT, v STRING) WITH ('connector' = 'blackhole');
%s
INSERT INTO kept SELECT id, MAX(v) FROM ballast GROUP BY id;`, broker.Connection(), job.Spec.SQL)
	job.Spec.Extra += "  flinkConfiguration: {state.backend.type: rocksdb, execution.checkpointing.incremental: 'true'}\n"
}
