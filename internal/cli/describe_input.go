package cli

import (
	"fmt"

	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// inputs tells what was done to the input of the job's state.
func (p *sheet) inputs(pasts []*flinkv1.InputPast) {
	if len(pasts) == 0 {
		return
	}
	p.section("Input")
	t := newTable("SOURCE", "PAST")
	for _, past := range pasts {
		for _, fact := range listInputFacts(past) {
			t.add(plain(past.GetSource()), plain(fact))
		}
	}
	_ = t.write(p, false) // a Buffer takes everything
	if more := pasts[len(pasts)-1].GetMore(); more > 0 {
		fmt.Fprintf(p, "Sources that are not shown: %d\n", more)
	}
}

func listInputFacts(past *flinkv1.InputPast) (facts []string) {
	add := func(holds bool, format string, args ...any) {
		if holds {
			facts = append(facts, fmt.Sprintf(format, args...))
		}
	}
	add(past.GetHasUnknownStart(), "Its beginning and its earliest seeks are not known: a run has not saved them")
	add(past.GetBeganByOptions(), "It began where its options say, which can be after the oldest record")
	add(past.GetBeganAfterRetention(), "It began midway: Kafka had already deleted records")
	add(past.GetSkipped() > 0, "%s skipped, also in a replay: %s", countRecords(past.GetSkipped()), past.GetPlaces())
	add(past.GetForgotten() > 0, "%s skipped and forgotten, so a replay reads them", countRecords(past.GetForgotten()))
	add(past.GetCut() > 0, "%s skipped at places that are no longer known", countRecords(past.GetCut()))
	add(past.GetMovedBack() > 0, "It was moved back by %s, which can count twice", countRecords(past.GetMovedBack()))
	return facts
}

func countRecords(count int64) string {
	if count == 1 {
		return "1 record"
	}
	return fmt.Sprintf("%d records", count)
}
