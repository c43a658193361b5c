//go:build e2e

package jobs

import (
	"encoding/base64"
	"fmt"
	"math/rand/v2"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// addBallast gives the job a second statement that keeps the large state in RocksDB, as random values of 1 KiB.
func (tr *trial) addBallast() {
	t, broker, job := tr.t, tr.broker, tr.job
	tr.ballast = true
	client, random := broker.Client(t), rand.NewChaCha8([32]byte{})
	for range *mib {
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
	job.Spec.Sizing += "\n  taskManager: {memory: 2Gi}"
}

// waitForBallast waits in steps: on a small machine the whole state takes longer than one wait lasts.
func (tr *trial) waitForBallast() {
	const stepMiB = 128
	for size := stepMiB; size < *mib; size += stepMiB {
		tr.job.WaitFlink(tr.t, fmt.Sprintf("%d MiB of state", size), func(f framework.FlinkJob) bool { return f.StateBytes >= int64(size)<<20 })
		tr.t.Logf("%d of %d MiB of state", size, *mib)
	}
	tr.job.WaitFlink(tr.t, "the whole state", func(f framework.FlinkJob) bool {
		return f.StateBytes >= int64(*mib)<<20 && tr.broker.Lag(tr.t, "ballast", "ballast") == 0
	})
}
