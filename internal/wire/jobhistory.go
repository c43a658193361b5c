package wire

import (
	"cmp"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// HistoryOf is the history in a job's status. It is empty in lists and watches, and from a hub that keeps none.
func HistoryOf(j *flinkv1.Job) flink.History {
	return *cmp.Or(HistoryFromProto(j.GetStatus().GetHistory()), &flink.History{})
}

// NextOf is history.Next for a job as the admin API shows it.
func NextOf(j *flinkv1.Job) history.Start {
	m := j.GetMetadata()

	return history.Next(HistoryOf(j), flink.Order{Generation: m.GetGeneration(), Restart: m.GetRestart(), Spec: SpecFromProto(j.GetSpec())})
}
