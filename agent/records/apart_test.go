package records_test

import (
	"context"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/records"
	"github.com/waterwheel-io/waterwheel/agent/records/recordstest"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// sluggish keeps each job by itself. The first write of each twentieth job times out.
type sluggish struct {
	picky

	jobs, tried sync.Map
	lists, gets atomic.Int32
}

func (b *sluggish) Load(context.Context) (records.Contents, error) {
	b.lists.Add(1)

	return records.Contents{}, nil
}

func (b *sluggish) LoadJob(_ context.Context, uid string) (records.Job, error) {
	b.gets.Add(1)
	found, _ := b.jobs.Load(uid)
	j, _ := found.(records.Job)

	return j, nil
}

func (b *sluggish) Commit(_ context.Context, c records.Change) error {
	for _, e := range c.Edits {
		number, _ := strconv.Atoi(e.UID)
		if _, wasTried := b.tried.LoadOrStore(e.UID, true); !wasTried && number%20 == 0 {
			time.Sleep(35 * time.Second)

			return context.DeadlineExceeded
		}
		b.jobs.Store(e.UID, e.New)
	}

	return nil
}

func TestOneSlowWriteInTwentyHoldsUpOnlyItsOwnJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := new(sluggish)
		s, err := records.New(t.Context(), b, records.Options{Decode: recordstest.Decode})
		if err != nil {
			t.Fatal(err)
		}
		var started atomic.Int32
		start := func(uids []string) {
			go func() {
				if s.SaveMemory(t.Context(), uids[0], plan.Memory{LastRun: 1}) == nil {
					started.Add(1)
				}
			}()
		}
		var created, edited []feed.Row
		for i := range 300 {
			created = append(created, recordstest.Order(strconv.Itoa(i), 1, 1, 1, 1))
			edited = append(edited, recordstest.Order(strconv.Itoa(i), 1, 2, 2, 1))
		}
		first := s.RecordRows(t.Context(), recordstest.Frame(1, created...), func([]string) {})
		second := s.RecordRows(t.Context(), recordstest.Frame(2, edited...), start)
		time.Sleep(5 * time.Second)
		if started.Load() != 285 {
			t.Errorf("%d jobs have started while 15 writes hang", started.Load())
		}
		for _, wait := range []func() (feed.Recorded, error){first, second} {
			if got, err := wait(); err != nil || len(got.Changed) != 300 || len(got.Nacks) > 0 {
				t.Errorf("%d orders are recorded, refused %v: %v", len(got.Changed), got.Nacks, err)
			}
		}
		if synctest.Wait(); started.Load() != 300 || b.gets.Load() != 15 || b.lists.Load() != 1 {
			t.Errorf("%d jobs have started, after %d reads and %d lists", started.Load(), b.gets.Load(), b.lists.Load())
		}
	})
}
