package history_test

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

func TestAMoveCountsOnceAndSkipsAddUp(t *testing.T) {
	now, h := time.Unix(1e9, 0), flink.History{}
	ask := func(seek flink.Seek) {
		id := flink.IntentID{Restart: history.LastStart(h).ID.Restart + 1}
		h = history.With(h, flink.Intent{ID: id, Kind: flink.IntentSeek, Seek: history.Joined(h, seek, now), At: now})
	}
	end := func(outcome flink.IntentOutcome) { h = history.Close(h, history.LastStart(h), outcome, now) }
	expect := func(when string, after time.Duration, want flink.Seek) {
		t.Helper()
		if got := history.NextSeek(h, now.Add(after)); got != want {
			t.Errorf("%s: the next run gets %#v, want %#v", when, got, want)
		}
	}
	ask(flink.Seek{To: flink.SeekOldest})
	ask(flink.Seek{Skips: "a:0:1"})
	expect("a record fails before the move is saved", 0, flink.Seek{To: flink.SeekOldest, Skips: "a:0:1"})
	end(flink.IntentDone)
	expect("it is saved", 0, flink.Seek{Skips: "a:0:1"})
	expect("two days later", 48*time.Hour, flink.Seek{})
	ask(flink.Seek{Skips: "a:1:5"})
	expect("a second record fails", 0, flink.Seek{Skips: "a:0:1,a:1:5"})
	end(flink.IntentWithdrawn)
	expect("that skip is withdrawn", 0, flink.Seek{Skips: "a:0:1"})
	h = history.With(h, history.NewStart(9, "s3://state/before", flink.IntentByPerson))
	expect("on the way back", 0, flink.Seek{})
}

func TestANewRequestHasOnlyTheSkipsThatAreNotSavedYet(t *testing.T) {
	now, h := time.Unix(1e9, 0), flink.History{}
	ask := func(seek, want flink.Seek) {
		t.Helper()
		got := history.AfterOpen(h, seek)
		if got != want {
			t.Errorf("the request is %#v, want %#v", got, want)
		}
		h = history.With(h, flink.Intent{ID: flink.IntentID{Restart: history.LastStart(h).ID.Restart + 1}, Kind: flink.IntentSeek, Seek: got, At: now})
	}
	expect := func(done, all string) {
		t.Helper()
		if gotDone, gotAll := history.DoneSkips(h, now), history.NextSeek(h, now).Skips; gotDone != done || gotAll != all {
			t.Errorf("a run gets %q, of which %q is done; want %q and %q", gotAll, gotDone, all, done)
		}
	}
	save := func() { h = history.Close(h, history.LastStart(h), flink.IntentDone, now) }

	ask(flink.Seek{Skips: "a:0:1"}, flink.Seek{Skips: "a:0:1"})
	save()
	ask(flink.Seek{Skips: "eu/a:0:2+4"}, flink.Seek{Skips: "eu/a:0:2+4"})
	ask(flink.Seek{Skips: "a:0:9"}, flink.Seek{Skips: "eu/a:0:2+4,a:0:9"})
	ask(flink.Seek{To: "1:5+"}, flink.Seek{To: "1:5+", Skips: "eu/a:0:2+4,a:0:9"})
	expect("a:0:1", "a:0:1,eu/a:0:2+4,a:0:9")
	save()
	expect("a:0:1", "a:0:1")
	ask(flink.Seek{Skips: flink.SkipNone}, flink.Seek{Skips: flink.SkipNone})
	ask(flink.Seek{Skips: "a:0:1"}, flink.Seek{Skips: "none,a:0:1"})
	expect("", "none,a:0:1")
}
