package autoscale

import (
	"math/rand/v2"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// rule is a way to choose the parallelism of a job.
type rule interface {
	// look returns the parallelism to run with; 0: no change. It is asked every 10 s while the job runs and does not change.
	look(s seen) int32
}

// seen is what a rule knows.
type seen struct {
	now    time.Time
	runs   time.Time // since when the run works
	tasks  int32
	window []flink.Load // of the run, the newest 15 minutes
	of     *scenario
}

var midnight = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func clock(second int) time.Time { return midnight.Add(time.Duration(second) * time.Second) }

const every = 10 // seconds between two looks

// world is one scenario under one rule, second by second.
type world struct {
	*scenario
	arrive []float64 // records of each second
	came   []float64 // sum of them
	random *rand.Rand

	now     int
	tasks   int32
	size    size // with so many tasks
	started int  // second at which the run began to work
	downTil int  // the job does not work before
	next    int32
	nextAt  int // second at which the next run takes over
	read    float64
	oldest  int // second at which the oldest unread record came

	meter meter
	score score
}

// run tries a rule.
func run(s *scenario, arrive []float64, tasks int32, by rule) score {
	w := &world{scenario: s, arrive: arrive, tasks: tasks, size: s.job.size(tasks), random: s.random(2), started: -3600, nextAt: -1}
	w.came = make([]float64, len(arrive)+1)
	for i, n := range arrive {
		w.came[i+1] = w.came[i] + n
	}
	w.read = -s.backlog * s.rate(0)
	w.meter.start(w, -every)
	w.score.init(w)
	for w.now = range arrive {
		w.second()
		if w.now%every == every-1 && w.working() {
			w.meter.look(w)
			if w.next == 0 {
				w.rescale(by.look(w.seen()))
			}
		}
	}
	return w.score
}

func (w *world) working() bool { return w.now >= w.downTil }

func (w *world) seen() seen {
	return seen{now: clock(w.now + 1), runs: clock(w.started), tasks: w.tasks, window: w.meter.window, of: w.scenario}
}

// second lets the job work for a second.
func (w *world) second() {
	w.change()
	done, full := 0.0, false
	if w.working() {
		could := w.power()
		waits := w.came[w.now+1] - w.read
		done, full = min(waits, could), waits > could
		w.read += done
	}
	w.meter.add(w, done, full)
	w.score.second(w)
}

// age is how many seconds ago the oldest unread record came.
func (w *world) age() int {
	for w.oldest > 0 && w.came[w.oldest] > w.read {
		w.oldest-- // it is read again
	}
	for w.oldest <= w.now && w.came[w.oldest+1] <= w.read {
		w.oldest++
	}
	return w.now - w.oldest + int(max(-w.read, 0)/w.rate(0))
}

// power is how many records the job can read in this second. Checkpoints and garbage collection cost some.
func (w *world) power() float64 {
	const warm, checkpoint = 20, 10
	could := w.size.capacity * (0.97 + 0.06*w.random.Float64())
	if since := w.now - w.started; since < warm {
		could /= 1 + w.job.cold*float64(warm-since)/warm
	}
	if w.now%checkpoint == 0 {
		could *= 0.85
	}
	return could
}

// change lets the next run take over, or the job fail.
func (w *world) change() {
	if w.next > 0 && w.now >= w.nextAt {
		w.tasks, w.size, w.next = w.next, w.job.size(w.next), 0
		w.restart(2 + w.random.IntN(6))
	}
	for _, at := range w.failures {
		if at == w.now && w.working() {
			const checkpoint = 10
			w.read -= w.came[w.now] - w.came[max(w.now-w.random.IntN(checkpoint), 0)] // is read again
			w.restart(20 + w.random.IntN(25))
		}
	}
}

func (w *world) restart(outage int) {
	w.downTil = w.now + outage
	w.started = w.downTil
	w.meter.start(w, w.started)
}

// rescale starts the next run beside the current one.
func (w *world) rescale(to int32) {
	if to <= 0 || to == w.tasks {
		return
	}
	w.score.rescaled(w, to)
	w.next, w.nextAt = to, w.now+20+w.random.IntN(41)
}
