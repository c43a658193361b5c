package figures_test

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/figures"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/diagnose"
)

// flinks answer for all jobs but the one that is away. Each look takes a second.
type flinks struct{ away string }

func (f flinks) Gauges(context.Context, string, string) (flink.Gauges, error) { return nil, nil }

func (f flinks) Figures(ctx context.Context, _, jobID string, _ flink.Gauges) (flink.Figures, error) {
	if jobID == f.away {
		<-ctx.Done()
		return flink.Figures{}, errors.New("no answer")
	}
	time.Sleep(time.Second)
	return flink.Unmeasured(time.Now()), nil
}

// Load has a source that emits 100 records each second, and is busy for half of the time.
func (f flinks) Load(ctx context.Context, endpoint, jobID string, g flink.Gauges) (flink.Figures, flink.Counted, error) {
	figures, err := f.Figures(ctx, endpoint, jobID, g)
	figures.Heap = 0.7
	since := float64(time.Now().Unix())
	return figures, flink.Counted{At: time.Now(), Vertices: []flink.VertexCounted{{ID: "v", Source: true, Parallelism: 2, Records: 100 * since, Busy: since, Lag: 7}}}, err
}

func TestTheLoadOfAJobThatIsScaledIsKeptForFiveMinutes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := figures.New(flinks{}, func() []figures.Running {
			return []figures.Running{{UID: "scaled", JobID: "a", Scaled: true}, {UID: "other", JobID: "b"}}
		}, slog.New(slog.DiscardHandler))
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() { ended <- s.Run(ctx) }()
		time.Sleep(time.Hour)
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
		got := s.Loads("scaled")
		if len(got) != 30 || len(s.Loads("other")) != 0 {
			t.Fatalf("%d loads of the job, %d of another one", len(got), len(s.Loads("other")))
		}
		if l := got[0]; l.Over != 10*time.Second || l.Heap != 0.7 || l.Vertices[0].Rate != 100 || l.Vertices[0].Busy != 0.5 || l.Vertices[0].Lag != 7 {
			t.Errorf("%+v", l)
		}
	})
}

func TestOneJobThatDoesNotAnswerHoldsUpNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		jobs := []figures.Running{{UID: "away", JobID: "away"}, {UID: "a", JobID: "a", Term: 3}, {UID: "b", JobID: "b"}}
		var there atomic.Int32
		there.Store(3)
		s := figures.New(flinks{away: "away"}, func() []figures.Running { return jobs[:there.Load()] }, slog.New(slog.DiscardHandler))
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() { ended <- s.Run(ctx) }()
		time.Sleep(65 * time.Second)
		if got := s.Take(1); len(got) != 1 || len(got[0].Figures) != 6 {
			t.Errorf("%d jobs, %+v", len(got), got)
		}
		if got := s.Take(10); len(got) != 1 {
			t.Errorf("the other job: %+v", got)
		}
		if got := s.Take(10); len(got) != 0 {
			t.Errorf("told twice: %+v", got)
		}
		there.Store(2)
		time.Sleep(time.Hour)
		got := s.Take(10)
		if len(got) != 1 || got[0].UID != "a" || got[0].Term != 3 || len(got[0].Figures) != 7 {
			t.Errorf("after an hour without a hub: %+v", got)
		}
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}

// lateKafka has a source that gets its first record, and with that its metric of lag, at one time. It stops answering at another.
type lateKafka struct {
	flinks

	first, gone time.Time
}

func (k lateKafka) Gauges(context.Context, string, string) (flink.Gauges, error) {
	if time.Now().Before(k.first) {
		return nil, nil
	}
	return flink.Gauges{{Names: []string{"pendingRecords"}}}, nil
}

func (k lateKafka) Load(_ context.Context, _, _ string, g flink.Gauges) (flink.Figures, flink.Counted, error) {
	now := time.Now()
	if now.After(k.gone) {
		return flink.Figures{}, flink.Counted{}, errors.New("no answer")
	}
	v := flink.VertexCounted{Source: true, Partitions: 2, Records: max(now.Sub(k.first).Seconds(), 0), Lag: -1, Clock: flink.TaskClock{Elapsed: float64(now.Unix())}}
	if len(g) > 0 {
		v.Lag = 7
	}
	return flink.Unmeasured(now), flink.Counted{At: now, Vertices: []flink.VertexCounted{v}}, nil
}

func TestLagComesWithTheFirstRecordAndGoesWithFlink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := lateKafka{first: time.Now().Add(105 * time.Second), gone: time.Now().Add(205 * time.Second)}
		s := figures.New(k, func() []figures.Running { return []figures.Running{{UID: "a"}} }, slog.New(slog.DiscardHandler))
		go s.Run(t.Context())
		newest := func(at time.Time) flink.Figures {
			time.Sleep(time.Until(at))
			<-s.Ready()
			all := s.Take(1)[0].Figures
			return all[len(all)-1]
		}
		if f := newest(k.first.Add(20 * time.Second)); f.Lag != 7 {
			t.Errorf("after the first record: %+v", f)
		}
		if f := newest(k.gone.Add(30 * time.Second)); f != flink.Unmeasured(f.At) {
			t.Errorf("without answers: %+v", f)
		}
	})
}

// slowFetch has new metrics only every 20 s.
type slowFetch struct{ flinks }

func (slowFetch) Load(context.Context, string, string, flink.Gauges) (flink.Figures, flink.Counted, error) {
	now := time.Now()
	fetched := float64(now.Unix() / 20 * 20)
	v := flink.VertexCounted{Source: true, Records: 100 * fetched, Clock: flink.TaskClock{Elapsed: fetched}}
	return flink.Unmeasured(now), flink.Counted{At: now, Vertices: []flink.VertexCounted{v}}, nil
}

func TestASlowJobManagerLeavesNoGapInTheLoad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := figures.New(slowFetch{}, func() []figures.Running { return []figures.Running{{UID: "a", Scaled: true}} }, slog.New(slog.DiscardHandler))
		go s.Run(t.Context())
		time.Sleep(125 * time.Second)
		all := s.Loads("a")
		if len(all) != 6 {
			t.Fatalf("%d loads", len(all))
		}
		for i, l := range all[1:] {
			if l.Vertices[0].Rate != 100 || l.At.Sub(all[i].At) != l.Over {
				t.Errorf("%+v after one at %s", l, all[i].At)
			}
		}
	})
}

type withoutSamples struct{ flinks }

func (withoutSamples) Sample(context.Context, string, string, flink.Gauges) (diagnose.Sample, error) {
	return diagnose.Sample{}, errors.New("no answer")
}

func TestAJobWithoutSamplesIsShownAsNotWatched(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := figures.New(withoutSamples{}, func() []figures.Running { return []figures.Running{{UID: "a", JobID: "1"}} }, slog.New(slog.DiscardHandler))
		go s.Run(t.Context())
		for want := range 2 {
			time.Sleep(122 * time.Second)
			if got := s.WithFindings("a", flink.Status{State: flink.Running}).Findings; len(got) != want {
				t.Errorf("found %+v, want %d findings", got, want)
			}
		}
	})
}

// withEnds has a source without partitions, and counts the questions about its end.
type withEnds struct {
	flinks

	busy, lag float64
	asked     *atomic.Int32
}

func (f withEnds) Load(ctx context.Context, endpoint, jobID string, g flink.Gauges) (flink.Figures, flink.Counted, error) {
	figures, counted, err := f.flinks.Load(ctx, endpoint, jobID, g)
	counted.Vertices[0].Busy *= 2 * f.busy
	counted.Vertices[0].Lag = f.lag
	counted.Vertices[0].Clock = flink.TaskClock{Elapsed: float64(time.Now().Unix()), LeastIdle: -1, LeastIdleTotal: -1}
	return figures, counted, err
}

func (withEnds) Sample(context.Context, string, string, flink.Gauges) (diagnose.Sample, error) {
	return diagnose.Sample{At: time.Now()}, nil
}

func (f withEnds) TopicEnds(context.Context, string, string) (map[string]float64, error) {
	f.asked.Add(1)
	return map[string]float64{"v": 40}, nil
}

func TestAnySourceIsAskedForItsEndWhileItsCountCanBeOld(t *testing.T) {
	for _, c := range []struct {
		busy, lag float64
		isAsked   bool
	}{{1, 7, true}, {0.5, 7, false}, {1, -1, false}} {
		synctest.Test(t, func(t *testing.T) {
			source := withEnds{busy: c.busy, lag: c.lag, asked: new(atomic.Int32)}
			s := figures.New(source, func() []figures.Running { return []figures.Running{{UID: "a", JobID: "1"}} }, slog.New(slog.DiscardHandler))
			go s.Run(t.Context())
			time.Sleep(122 * time.Second)
			if asked := source.asked.Load(); (asked > 0) != c.isAsked {
				t.Errorf("%+v: asked %d times", c, asked)
			}
		})
	}
}
