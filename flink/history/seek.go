package history

import (
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// A job remembers its skips in its state storage. A run of release 1.0 does not, and gets them from the history for some time.

// skipsLast is how long such runs leave out the records of a seek that is done. Its first snapshot can lie before them.
const skipsLast = 24 * time.Hour

// NextSeek is what the next run has to do at its Kafka sources; zero: nothing. Its skips begin with DoneSkips.
func NextSeek(h flink.History, now time.Time) flink.Seek {
	next := OpenIn(h).Restart.Seek
	next.Skips = strings.Join(slices.Concat(placesIn(DoneSkips(h, now)), placesIn(next.Skips)), ",")
	return next
}

// DoneSkips are the places of recent seeks that a run without a past has to leave out. They are spelled as in release 1.0.
func DoneSkips(h flink.History, now time.Time) string {
	replay := Last(h, func(i flink.Intent) bool { return i.Change.State == flink.StateReplay && !i.HasEnded() })
	var done []string
	for _, i := range h.Intents {
		places := placesIn(i.Seek.Skips)
		switch {
		case !i.IsRestart() || i.Kind == flink.IntentStartUnsaved || i.HasEnded():
		case i.Kind != flink.IntentSeek || slices.Contains(places, flink.SkipNone):
			done = nil
		case !i.IsOpen() && !i.Seek.NeedsPast() && !replay.At.After(i.At) && now.Sub(i.ClosedAt) <= skipsLast:
			done = union(done, places, strings.Compare, func(a, _ string) string { return a })
		}
	}
	open := placesIn(OpenIn(h).Restart.Seek.Skips)
	return strings.Join(slices.DeleteFunc(done, func(place string) bool { return slices.Contains(open, place) }), ",")
}

func placesIn(skips string) []string {
	return strings.FieldsFunc(skips, func(r rune) bool { return r == ',' })
}

// AfterOpen is a new seek with what it must not undo of the one that is open. A job can fail at a second record before it has saved
// beyond the first. The skips can become longer than flink.MaxSkipText.
func AfterOpen(h flink.History, seek flink.Seek) flink.Seek {
	open, added := OpenIn(h).Restart.Seek, placesIn(seek.Skips)
	if seek.To == "" {
		seek.Source, seek.To = open.Source, open.To
	}
	if !slices.Contains(added, flink.SkipNone) {
		kept := slices.DeleteFunc(placesIn(open.Skips), func(place string) bool { return slices.Contains(added, place) })
		seek.Skips = strings.Join(slices.Concat(kept, added), ",")
	}
	return seek
}

// Joined is AfterOpen for an agent of release 1.0, which skips only what its last request names.
func Joined(h flink.History, seek flink.Seek, now time.Time) flink.Seek {
	if seek.To != "" {
		return seek
	}
	joined := NextSeek(h, now)
	earlier := placesIn(joined.Skips)
	joined.Skips = seek.Skips
	for _, place := range slices.Backward(earlier) {
		if isNew := !strings.Contains(","+joined.Skips+",", ","+place+","); isNew && len(place)+len(joined.Skips) < flink.MaxSeekText {
			joined.Skips = place + "," + joined.Skips
		}
	}
	return joined
}
