package sim_test

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

var (
	seedRange   = flag.String("seeds", "", "seeds of TestMix: N, or FIRST-LAST")
	fencedSeeds = flag.String("fenced-seeds", "", "the same for TestFencedMix")
	shrinks     = flag.Bool("shrink", false, "leave out the steps that a seed of TestMix does not need to fail")
	showSteps   = flag.Bool("steps", false, "print the steps of scenarios that pass too")
)

// TestMix does all verbs and faults in random order, and checks each rule of the oracle.
func TestMix(t *testing.T) {
	t.Parallel()
	playMixes(t, "seeds", seedsOr(*seedRange, 40), newMix)
}

// TestFencedMix is TestMix with fences, and a hub that fails the job over by itself.
func TestFencedMix(t *testing.T) {
	t.Parallel()
	playMixes(t, "fenced-seeds", seedsOr(*fencedSeeds, 12), func(seed uint64) mix { return newMix(seed).withFences() })
}

func (m mix) withFences() mix {
	m.failover = flink.Failover{Mode: flink.FailoverAuto, After: "30s"}
	return m
}

// withManualFailovers has fences, and leaves each failover to the user.
func (m mix) withManualFailovers() mix {
	m.failover = flink.Failover{Mode: flink.FailoverManual}
	return m
}

// In 9099 the only other version ran, but never settled. In 9269 the checkpoint of a failover is deleted while the newest spec is wrong.
func TestSeedsThatOnceFailed(t *testing.T) {
	t.Parallel()
	for _, seed := range []string{"9099", "9269"} {
		playMixes(t, "seeds", seed, func(seed uint64) mix { return mix{seed: seed, steps: drawSteps(seed, jobVerbs)} })
	}
}

func playMixes(t *testing.T, option, seeds string, draw func(seed uint64) mix) {
	t.Helper()
	test := t.Name()
	first, last := parseSeeds(t, seeds)
	failed := map[rule][]uint64{}
	for seed := first; seed <= last; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			m := draw(seed)
			r := m.play(t)
			for _, broken := range r.broken {
				failed[broken] = append(failed[broken], seed)
			}
			if len(r.broken) > 0 {
				defer t.Logf("To repeat it: go test ./e2e/sim -run %s -%s %d; -shrink leaves out needless steps", test, option, seed)
				if *shrinks {
					r = m.shrink(t, r)
				}
			}
			r.check(t)
		})
	}
	for broken, seeds := range failed {
		t.Errorf("%d of %d seeds break %q: %v", len(seeds), last-first+1, broken, seeds)
	}
}

// seedsOr returns the seeds of a flag, or else the first n. With -short those are a quarter as many.
func seedsOr(chosen string, n int) string {
	if testing.Short() {
		n /= 4
	}
	return cmp.Or(chosen, fmt.Sprint("1-", n))
}

func parseSeeds(t *testing.T, text string) (first, last uint64) {
	t.Helper()
	bounds := strings.SplitN(text, "-", 2)
	first, err1 := strconv.ParseUint(bounds[0], 10, 63)
	last, err2 := strconv.ParseUint(bounds[len(bounds)-1], 10, 63)
	if err1 != nil || err2 != nil || last < first {
		t.Fatalf("seeds %q: must be a number, or a range such as 1-2000", text)
	}
	return first, last
}

func (r report) check(t *testing.T) {
	t.Helper()
	if len(r.broken) > 0 {
		t.Errorf("broken: %q\n%s", r.broken, r)
	} else if *showSteps {
		t.Logf("\n%s", r)
	}
}

// mix is the scenario of a seed.
type mix struct {
	seed     uint64
	steps    []step
	failover flink.Failover

	late             []string // clusters that have not joined at the start
	images           bool     // clusters give each run an image, as in Kubernetes
	sealed, uploaded bool     // the first version has a secret, or an uploaded jar
}

// step has its own random numbers, so it does the same when others are left out.
type step struct {
	verb  verb
	seed  uint64
	pause time.Duration
}

func newMix(seed uint64) mix {
	r := rand.New(rand.NewPCG(seed, 3))
	late := [][]string{nil, nil, nil, {"west"}, {"south", "west"}}
	return mix{
		seed: seed, steps: drawSteps(seed, verbs),
		late: late[r.IntN(len(late))], images: r.IntN(2) == 0, sealed: r.IntN(2) == 0, uploaded: r.IntN(3) == 0,
	}
}

// drawSteps draws from about half of the verbs: with fewer verbs, the rare sequences of those come up more often.
func drawSteps(seed uint64, verbs []verb) (steps []step) {
	r := rand.New(rand.NewPCG(seed, 0))
	var some []verb
	for len(some) == 0 {
		for _, v := range verbs {
			some = append(some, slices.Repeat([]verb{v}, v.weight*r.IntN(2))...)
		}
	}
	// The next step meets a change in its middle, an unsettled version, a settled one, or the work of retention.
	pauses := []time.Duration{time.Second, 2 * time.Second, 4 * time.Second, settle, settle, 2 * settle, 4 * time.Minute}
	for range 12 {
		pause := time.Duration(r.Int64N(int64(pauses[r.IntN(len(pauses))])))
		steps = append(steps, step{some[r.IntN(len(some))], r.Uint64(), pause})
	}
	return steps
}

func (m mix) play(t *testing.T) report {
	t.Helper()
	r := rand.New(rand.NewPCG(m.seed, 1))
	return playIn(t, newClusters(drawRoots(m.seed), m.late, m.images), func(spec *flink.Spec) {
		if m.sealed {
			usePassword(spec)
		}
		if m.uploaded {
			useUpload(spec)
		}
		spec.Snapshots, spec.Failover = retentions[r.IntN(len(retentions))], m.failover
		if r.IntN(4) == 0 {
			spec.Switch = flink.SwitchCold
		}
		switch r.IntN(4) {
		case 0:
			spec.UpgradeMode = flink.UpgradeLastState
		case 1:
			spec.FlinkVersion = "1.20"
		}
		if r.IntN(4) == 0 {
			spec.Cluster, spec.Placement.Prefer = "", map[string]string{"cluster": "north"}
		}
	}, func(s *scenario) {
		for _, step := range m.steps {
			s.rand = rand.New(rand.NewPCG(step.seed, 0))
			if step.verb.do(s); s.deleted {
				return
			}
			s.wait(step.pause)
		}
		lost := r.IntN(2 * len(clusterNames))
		for i, name := range clusterNames {
			if i != lost {
				s.repair(name)
			}
		}
	})
}

// shrink leaves out each step without which the same rule is still the first to break.
func (m mix) shrink(t *testing.T, r report) report {
	t.Helper()
	for i := range slices.Backward(m.steps) {
		shorter := m
		shorter.steps = slices.Delete(slices.Clone(m.steps), i, i+1)
		if got := shorter.play(t); len(got.broken) > 0 && got.broken[0] == r.broken[0] {
			m, r = shorter, got
		}
	}
	return r
}
