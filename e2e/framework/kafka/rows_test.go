package kafka

import (
	"testing"
	"time"
)

func TestCompareFindsEachFault(t *testing.T) {
	rows := Rows{{N: 0, Count: 1}, {N: 0, Count: 1}, {N: 10, Count: 2}, {N: 11, Count: 1}, {N: 12, Count: 2}}
	if got, want := rows.Compare(12), (Report{Sent: 12, Missing: 9, Duplicate: 1, Wrong: 2}); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestLongestGap(t *testing.T) {
	at := func(s int64) time.Time { return time.Unix(s, 0) }
	rows := Rows{{Arrived: at(10)}, {Arrived: at(30)}, {Arrived: at(35)}, {Arrived: at(36)}}
	for _, c := range []struct{ since, until, from, to int64 }{{0, 12, 0, 10}, {29, 37, 10, 30}, {30, 37, 30, 35}, {30, 50, 36, 50}} {
		if got := rows.WidestGap(at(c.since), at(c.until)); got != (Gap{at(c.from), at(c.to)}) {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
