package figures_test

import (
	"context"
	"log/slog"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/figures"
	"github.com/waterwheel-io/waterwheel/flink"
)

func TestAHundredSilentJobsDelayNoFigureOfTwoHundredOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var jobs []figures.Running
		for i := range 300 {
			jobs = append(jobs, figures.Running{UID: strconv.Itoa(i), JobID: strconv.Itoa(i % 3)})
		}
		s := figures.New(flinks{away: "0"}, func() []figures.Running { return jobs }, slog.New(slog.DiscardHandler))
		ended := make(chan error)
		go func() { ended <- s.Run(t.Context()) }()
		t.Cleanup(func() { <-ended })
		time.Sleep(2 * time.Minute)
		all, together := s.Take(len(jobs)), map[time.Time]int{}
		if len(all) != 200 || s.Lag() != 0 {
			t.Fatalf("%d jobs are measured, %s late", len(all), s.Lag())
		}
		for _, m := range all {
			for i, f := range m.Figures[1:] {
				if gap := f.At.Sub(m.Figures[i].At); gap != 10*time.Second {
					t.Fatalf("job %s was measured after %s", m.UID, gap)
				}
				if together[f.At]++; together[f.At] > 32 {
					t.Fatalf("more than 32 jobs were measured at %s", f.At)
				}
			}
		}
	})
}

// stuck ends no look before it is freed, as in an agent without processor time.
type stuck struct {
	flinks

	freed chan struct{}
}

func (s stuck) Gauges(context.Context, string, string) (flink.Gauges, error) {
	<-s.freed
	return nil, nil
}

func TestLagGrowsWhileALookDoesNotEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := stuck{freed: make(chan struct{})}
		s := figures.New(f, func() []figures.Running { return []figures.Running{{UID: "a", JobID: "a"}} }, slog.New(slog.DiscardHandler))
		go s.Run(t.Context())
		time.Sleep(65 * time.Second)
		if got := s.Lag(); got != 45*time.Second {
			t.Errorf("the sample that was due after 20 s is %s late", got)
		}
		close(f.freed)
		time.Sleep(2 * time.Second)
		if got := s.Lag(); got != 0 {
			t.Errorf("after the look: %s", got)
		}
	})
}
