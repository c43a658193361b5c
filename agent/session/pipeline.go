package session

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// maxRecording bounds the frames whose rows are recorded at the same time. The hub's window bounds their bytes.
const maxRecording = 1024

// recording is a frame whose rows are being recorded; see Config.RecordRows.
type recording struct {
	epoch  feed.Epoch
	cursor feed.Cursor
	size   int
	wait   func() (feed.Recorded, error)
}

// finishRecordings saves cursors and has frames acked, in the order of the frames, until the receiver has ended. After a failure
// it only waits for the rows, since a later cursor would cover the frame that failed.
func (s *stream) finishRecordings() {
	for first := range s.recordings {
		frames := []recording{first}
		for range len(s.recordings) { // they share one write of the cursor
			frames = append(frames, <-s.recordings)
		}
		results := make([]feed.Recorded, len(frames))
		for i, f := range frames {
			var err error
			if results[i], err = f.wait(); err != nil {
				s.cancel(fmt.Errorf("record delta to revision %d: %w", f.cursor.Revision, err))
			}
		}
		if err := s.saveCursor(frames); err != nil {
			s.cancel(fmt.Errorf("save the cursor: %w", err))

			continue
		}
		for i, f := range frames {
			s.recorded(f.cursor, results[i], f.size)
		}
	}
}

func (s *stream) saveCursor(frames []recording) error {
	if err := s.ctx.Err(); err != nil {
		return err
	}
	var last feed.Frame
	for _, f := range frames {
		if last.Epoch = f.epoch; !f.cursor.IsZero() {
			last.Cursor = f.cursor
		}
	}
	_, err := s.c.cfg.Store.Record(s.ctx, last)

	return err
}
