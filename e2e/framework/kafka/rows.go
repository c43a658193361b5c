package kafka

import (
	"fmt"
	"time"
)

// Row is a row of a job's output: a number of the input, and the job's running count of its key.
type Row struct {
	N       int64     `json:"n"`
	Count   int64     `json:"c"`
	Value   []byte    `json:"-"`
	Arrived time.Time `json:"-"`
}

// Rows are in the order of their arrival.
type Rows []Row

// Report compares output with input.
type Report struct {
	Sent, Missing, Duplicate int64
	Wrong                    int64 // rows with a wrong count, as after a loss of state, or that were never sent
}

func (r Report) String() string {
	return fmt.Sprintf("sent=%d wrong=%d missing=%d duplicate=%d", r.Sent, r.Wrong, r.Missing, r.Duplicate)
}

// Compare checks the rows against an input of so many.
func (rows Rows) Compare(sent int64) Report {
	report, seen := Report{Sent: sent, Missing: sent}, make([]bool, sent)
	for _, r := range rows {
		switch {
		case r.N < 0 || r.N >= sent:
			report.Wrong++
		case seen[r.N]:
			report.Duplicate++
		default:
			seen[r.N] = true
			report.Missing--
			if r.Count != r.N/Keys+1 {
				report.Wrong++
			}
		}
	}
	return report
}

// Gap is a time without a new row.
type Gap struct{ From, Until time.Time }

// Length is how long it lasted.
func (g Gap) Length() time.Duration { return g.Until.Sub(g.From) }

// Has reports whether a moment is within it.
func (g Gap) Has(t time.Time) bool { return t.After(g.From) && t.Before(g.Until) }

// LongestGap is the length of WidestGap.
func (rows Rows) LongestGap(since, until time.Time) time.Duration {
	return rows.WidestGap(since, until).Length()
}

// WidestGap is the longest gap between two moments. A gap that is open at the first counts whole.
func (rows Rows) WidestGap(since, until time.Time) (longest Gap) {
	last := since
	endAt := func(t time.Time) {
		if g := (Gap{last, t}); t.After(since) && g.Length() > longest.Length() {
			longest = g
		}
		last = t
	}
	for _, r := range rows {
		if r.Arrived.After(until) {
			break
		}
		endAt(r.Arrived)
	}
	endAt(until)
	return longest
}
