package wire

import (
	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// QuoteToProto is nil for the zero Quote.
func QuoteToProto(q flink.Quote) *flinkv1.Cause {
	if q == (flink.Quote{}) {
		return nil
	}

	return flinkv1.Cause_builder{Id: q.ID, Exception: q.Exception, Text: q.Text, Task: q.Task, Withheld: q.Withheld}.Build()
}

// QuoteFromProto is the inverse of QuoteToProto.
func QuoteFromProto(p *flinkv1.Cause) flink.Quote {
	return flink.Quote{ID: p.GetId(), Exception: p.GetException(), Text: p.GetText(), Task: p.GetTask(), Withheld: p.GetWithheld()}
}
