package flink

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/sql"
)

const (
	keyTransactionNaming = "sink.transaction-naming-strategy"

	brokerKeepsIDs       = 7 * 24 * time.Hour // the default of transactional.id.expiration.ms
	manyTransactionalIDs = 500_000
)

// transactionalIDNotes warns of a job in SQL whose sinks leave many ids in the memory of Kafka's brokers.
func transactionalIDNotes(s Spec) []string {
	if s.SQL == "" {
		return nil
	}
	var tasks float64
	for _, t := range readScript(s.SQL).Sinks() {
		if takesNewIDs(t) {
			tasks += float64(mostTasksOf(t, s))
		}
	}
	ids := tasks * float64(brokerKeepsIDs/s.CheckpointInterval())
	if ids <= manyTransactionalIDs {
		return nil
	}
	note := fmt.Sprintf("spec.sql: Kafka's brokers will keep up to %.1f million transactional ids of this job in memory: "+
		"one for each sink task and checkpoint of 7 days. Set a longer spec.checkpointing.interval", ids/1e6)
	if strings.HasPrefix(s.FlinkVersion, "1.") {
		return []string{note + ". The naming strategy POOLING needs Flink 2."}
	}
	return []string{note + ", or '" + keyTransactionNaming + "' = 'POOLING' in each exactly-once table. A job cannot go back from POOLING."}
}

// takesNewIDs reports whether a table's options show that each of its transactions gets an id of its own.
func takesNewIDs(t sql.Table) bool {
	isKafka := strings.TrimPrefix(strings.ToLower(t.Options["connector"]), "upsert-") == "kafka"
	isExact := strings.EqualFold(cmp.Or(t.Options["sink.delivery-guarantee"], t.Options["sink.semantic"]), "exactly-once")
	naming := t.Options[keyTransactionNaming]
	return isKafka && isExact && (naming == "" || strings.EqualFold(naming, "INCREMENTING"))
}

func mostTasksOf(sink sql.Table, s Spec) int {
	if own, err := strconv.Atoi(sink.Options["sink.parallelism"]); err == nil && own > 0 {
		return own
	}
	if s.Autoscale.Does() == TuningOn {
		return int(max(s.Parallelism, s.Autoscale.MaxParallelism, 1))
	}
	return int(max(s.Parallelism, 1))
}
