//go:build e2e

package jobs

import (
	"context"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind"
)

// The commit of the last release, and what stands for this checkout in its place.
const released, current = "eebb9ee4", ""

var (
	version = flag.String("flink", "2.3", "Flink version, major.minor")
	onHost  = flag.Bool("host", false, "run Flink as processes, not on kind")
	keep    = flag.Bool("keep", false, "use the kept cluster, and keep it")
	rounds  = flag.Int("rounds", 3, "how often each event happens; in the part moves it happens once")
	speed   = flag.Int("storage", 100, "MiB a second that jobs may read from the storage on kind, and as many that they may write")
	updates = flag.Int("updates", 100, "how many keys of the state change each second")
	memory  = flag.String("memory", "", "memory of a TaskManager with state, such as 2Gi; default: that of a job")
	logs    = flag.String("logs", "", "directory for all logs after each event")
	peer    = flag.String("released", released, "commit of the part released")
	chosen  *regexp.Regexp
	sizes   = []int{8, largeMiB}

	kube *kind.Platform
)

func TestMain(m *testing.M) {
	flag.Func("events", "regular expression for the names of events; default: the usual ones of each part", func(text string) (err error) {
		chosen, err = regexp.Compile(text)
		return err
	})
	flag.Func("state", "sizes of state in MiB, with commas; default: 8,1024", func(text string) error {
		sizes = nil
		for size := range strings.SplitSeq(text, ",") {
			mib, err := strconv.Atoi(size)
			if err != nil || mib < 1 {
				return fmt.Errorf("%q must be a number greater than 0", size)
			}
			sizes = append(sizes, mib)
		}
		return nil
	})
	flag.Parse()
	if *speed < 1 {
		fmt.Fprintln(os.Stderr, "-storage must be greater than 0")
		os.Exit(2)
	}
	options := kind.Options{Version: *version, Compact: true, Keep: *keep, ChartDefaults: true, StorageSpeed: *speed << 20}
	if *onHost {
		m.Run()
	} else if err := kind.RunWith(context.Background(), options, func(p *kind.Platform) { kube = p; m.Run() }); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// part is the life of one job.
type part struct {
	name    string
	release string
	mib     int // of state
	// drains come first and in a row, while nothing else can have counted as a failure.
	drains, events []event
	// configure changes the job before it starts.
	configure func(*trial)
}

func parts() []part {
	// From the third drain on, the job hands over within its run. The edit of each round begins that count anew.
	drains := append([]event{bothEvicted, bothEvicted}, slices.Repeat([]event{evictedAgain}, max(2**rounds-2, 0))...)
	// A new run comes between two kills: the kubelet delays a pod's second restart.
	round := []event{nothing, edit, jobManagerKilled, rescale, rescaleBack, taskManagerEvicted, jobManagerEvicted, nodeFrozen}
	// The job starts with its pods spread over the nodes, and after a frozen node only a new run spreads them again.
	withStandby := slices.Repeat([]event{edit, jobManagerKilled, nodeFrozen}, *rounds)[1:]
	ofRelease := part{name: "released", release: *peer, events: slices.Repeat([]event{edit}, *rounds)}
	if chosen != nil {
		ofRelease.drains, ofRelease.events = drains, slices.Repeat(round, *rounds)
	}
	return slices.Concat([]part{
		{name: "current", drains: drains, events: slices.Repeat(round, *rounds)},
		{name: "standby", events: withStandby, configure: (*trial).addStandby},
		behindPart(),
	}, stateParts(), []part{ofRelease, {name: "moves", events: []event{coldEdit, move}}})
}

func TestGaps(t *testing.T) {
	results := &table{}
	for _, p := range parts() {
		p.drains, p.events = slices.DeleteFunc(slices.Clone(p.drains), isLeftOut), slices.DeleteFunc(p.events, isLeftOut)
		needsKubernetes := p.name == "standby"
		if len(p.drains)+len(p.events) == 0 || *onHost && needsKubernetes {
			continue
		}
		t.Run(p.name, func(t *testing.T) {
			defer func() { fmt.Printf("\n%s\n\n", results.markdown()) }()
			p.measure(t, results)
		})
	}
}

func isLeftOut(e event) bool {
	return *onHost && e.needsWorkers || chosen != nil && !chosen.MatchString(e.name)
}

func (p part) measure(t *testing.T, results *table) {
	env, broker := setup(t, p.release)
	tr := &trial{t: t, env: env, broker: broker}
	t.Cleanup(tr.freeStorage) // after the job's deletion
	tr.job = newJob(t, env, broker)
	if !*onHost {
		tr.useOneWorker()
	}
	if p.configure != nil {
		p.configure(tr)
	}
	if p.mib > 0 {
		tr.addBallast(p)
	}
	tr.start()
	for _, e := range p.drains {
		results.add(row{p.name, e.name}, tr.measure(e))
	}
	if len(p.drains) > 0 {
		results.addNote(p.name, fmt.Sprintf("%d drains in a row: %s", len(p.drains), tr.countedFailures()))
	}
	for _, e := range p.events {
		results.add(row{p.name, e.name}, tr.measure(e))
	}
	if p.mib > 0 {
		results.addNote(p.name, tr.checkBallast())
	}
	if tr.isBehind {
		tr.catchUp()
	}
	results.addNote(p.name, "committed rows: "+tr.committed.Check(t, tr.producer).String())
}

func setup(t *testing.T, release string) (*framework.Env, *kafka.Broker) {
	options := kafka.Options{Topics: []string{"in", "out"}}
	if *onHost {
		bin := t.TempDir()
		framework.Must(t, host.BuildRelease(t.Context(), bin, release))
		return host.New(t, bin, *version), kafka.Start(t, options)
	}
	framework.Must(t, kube.UseRelease(t.Context(), release))
	env := kube.New(t)
	return env, kube.StartKafka(t, env, options)
}

// newJob has the default resources. It takes a checkpoint each second, since rows are committed only then.
func newJob(t *testing.T, env *framework.Env, broker *kafka.Broker) *framework.Job {
	job := broker.NewJob(t, env, "in", "out")
	job.Spec.Sizing, job.Spec.JavaOptions = "  checkpointing: {interval: 1s}", nil
	return job
}
