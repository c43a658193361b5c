package session

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/waterwheel-io/waterwheel/internal/feed"
)

type savedCursor struct {
	Store

	feed.Cursor
}

func (s *savedCursor) Record(_ context.Context, f feed.Frame) (feed.Recorded, error) {
	s.Cursor = f.Cursor

	return feed.Recorded{}, nil
}

func TestNoCursorPassesAFrameThatIsNotRecorded(t *testing.T) {
	for outcome, want := range map[error]int64{nil: 3, context.DeadlineExceeded: 1} {
		synctest.Test(t, func(t *testing.T) {
			saved, slow := new(savedCursor), make(chan error)
			s := &stream{c: &Client{cfg: Config{Store: saved}}, recordings: make(chan recording, maxRecording)}
			s.ctx, s.cancel = context.WithCancelCause(t.Context())
			go s.finishRecordings()
			defer close(s.recordings)
			expect := func(revision int64) {
				t.Helper()
				if synctest.Wait(); saved.Revision != revision || s.acks.cursor.Revision != revision {
					t.Errorf("revision %d is saved and %d is acked, want %d", saved.Revision, s.acks.cursor.Revision, revision)
				}
			}
			for revision := int64(1); revision <= 3; revision++ {
				s.recordings <- recording{cursor: feed.Cursor{EpochID: "e", Revision: revision}, wait: func() (got feed.Recorded, err error) {
					if revision == 2 {
						err = <-slow
					}

					return got, err
				}}
				expect(1)
			}
			slow <- outcome
			expect(want)
		})
	}
}
