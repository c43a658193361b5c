//go:build e2e

package jobs

import (
	"context"
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/flink"
	rules "github.com/waterwheel-io/waterwheel/flink/speed"
)

// firstVersion is the commit of release 1.0.
const firstVersion = "744d0ad6"

const (
	month     = 30 * 24 * time.Hour
	busyRows  = 1000   // a second
	fullLoad  = 20_000 // rows a second
	gibibytes = 1 << 30
)

var (
	corePrice  = flag.Float64("core-price", 29.55, "dollars for a reserved core and month")
	gibPrice   = flag.Float64("gib-price", 3.24, "dollars for a reserved GiB and month")
	writePrice = flag.Float64("write-price", 5, "dollars for a million writes or lists in S3")
	readPrice  = flag.Float64("read-price", 0.4, "dollars for a million reads in S3")
)

// billed is a job with the defaults, between two topics of its own.
type billed struct {
	*framework.Job

	load string
	out  *kafka.Consumer
}

// bill is what one job takes in a month.
type bill struct {
	reserved, used         resources
	requests, requestPrice float64
	checkpoints, ids       float64
}

func (b bill) dollars() float64 {
	return b.reserved.cores**corePrice + b.reserved.bytes/gibibytes**gibPrice + b.requestPrice
}

// TestBill prints what an idle job, one with a row each minute and a busy one cost, beside release 1.0.
func TestBill(t *testing.T) {
	if *onHost {
		t.Fatal("only kind has S3 and reservations: remove -host")
	}
	lines := []string{
		"| release | job | cores reserved, used | MiB reserved, used | requests to S3 | transactional ids | checkpoints in 3 min | bill |",
		"|---|---|---|---|---|---|---|---|",
	}
	var notes []string
	idle := map[string]bill{}
	for _, release := range []struct{ name, commit string }{{"current", current}, {"1.0", firstVersion}} {
		t.Run(release.name, func(t *testing.T) {
			run := startBilled(t, release.commit)
			bills, apiRequests := run.measure()
			for i, b := range bills {
				lines = append(lines, fmt.Sprintf("| %s | %s | %.2f, %.3f | %.0f, %.0f | %.2f million | %.0f | %.1f | $%.2f |",
					release.name, run.jobs[i].load, b.reserved.cores, b.used.cores, b.reserved.bytes/(1<<20), b.used.bytes/(1<<20),
					b.requests/1e6, b.ids, b.checkpoints*float64(3*time.Minute)/float64(month), b.dollars()))
			}
			idle[release.name] = bills[0]
			notes = append(notes, fmt.Sprintf("%s: the three jobs make %.0f requests a minute to the API server. %s", release.name, apiRequests, run.wake()))
		})
	}
	if len(idle) == 2 {
		notes = append(notes, fmt.Sprintf("An idle job's bill is %.3f times that of 1.0.", idle["current"].dollars()/idle["1.0"].dollars()))
	}
	fmt.Printf("\n%s\n\n%s\n\n", strings.Join(lines, "\n"), strings.Join(notes, "\n"))
}

type billing struct {
	t      *testing.T
	broker *kafka.Broker
	jobs   []billed // the idle one is first
	rests  bool
}

func startBilled(t *testing.T, release string) *billing {
	env, broker := setup(t, release)
	b := &billing{t: t, broker: broker, rests: release == current}
	for _, load := range []string{"idle", "rare", "busy"} {
		broker.CreateTopics(t, load, load+"-out")
		job := broker.NewJob(t, env, load, load+"-out")
		job.Spec.Sizing = ""
		job.Spec.JavaOptions = nil
		job.Spec.Extra += "  flinkConfiguration: {s3.directory.marker.retention: authoritative}\n" // the default, which this cluster overrides
		b.jobs = append(b.jobs, billed{Job: job.Start(t), load: load, out: broker.Consume(t, load+"-out")})
	}
	busy := broker.Produce(t, "busy", busyRows)
	t.Cleanup(busy.Stop)
	if b.rests {
		b.waitForCores("the lower reservation", func(cores float64) bool { return cores < 1 })
	}
	return b
}

func (b *billing) waitForCores(what string, ok func(cores float64) bool) {
	err := framework.Poll(b.t.Context(), 10*time.Minute, func(context.Context) error {
		reserved := reservedBy(b.t, b.jobs[0].Job)
		return framework.Unless(ok(reserved.cores), nil, "waiting for %s: the job reserves %v cores", what, reserved.cores)
	})
	framework.Must(b.t, err)
}

// counts only grow.
type counts struct {
	usage            resources // of the processor, in seconds
	checkpoints, ids float64
}

func (b *billing) count(j billed) counts {
	c := counts{usage: usageOf(b.t, j.Job), checkpoints: float64(j.Flink(b.t).Checkpoints)}
	all, err := b.broker.Admin.ListTransactions(b.t.Context(), nil, nil)
	framework.Must(b.t, err)
	for id := range all {
		if strings.HasPrefix(id, j.Name+"-") {
			c.ids++
		}
	}
	return c
}

// measure looks for as long as the longest rest, or for two minutes in a release without rests.
func (b *billing) measure() (bills []bill, apiRequestsPerMinute float64) {
	minutes := 2
	if b.rests {
		minutes = int(rules.LongestRest / time.Minute)
	}
	var before []counts
	for _, j := range b.jobs {
		before = append(before, b.count(j))
	}
	from, asked := time.Now(), apiRequests(b.t)
	bills = make([]bill, len(b.jobs))
	for minute := range minutes {
		b.broker.Send(b.t, "rare", fmt.Sprintf(`{"n": %d, "k": 0}`, minute))
		for i, j := range b.jobs {
			reserved := reservedBy(b.t, j.Job)
			bills[i].reserved.cores += reserved.cores / float64(minutes)
			bills[i].reserved.bytes = reserved.bytes
		}
		framework.Pause(b.t, time.Until(from.Add(time.Duration(minute+1)*time.Minute)))
	}
	until, asked := time.Now(), apiRequests(b.t)-asked
	scale := float64(month) / float64(until.Sub(from))
	for i, j := range b.jobs {
		after, own := b.count(j), &bills[i]
		own.used = resources{cores: (after.usage.cores - before[i].usage.cores) / until.Sub(from).Seconds(), bytes: after.usage.bytes}
		own.checkpoints = (after.checkpoints - before[i].checkpoints) * scale
		own.ids = (after.ids - before[i].ids) * scale
		for _, request := range kube.Meter.Requests(from, until) {
			if strings.Contains(request, j.Metadata.UID) {
				own.requests += scale
				own.requestPrice += priceOf(request) * scale / 1e6
			}
		}
	}
	return bills, asked / until.Sub(from).Minutes()
}

// priceOf follows S3, where a list costs as much as a write, and a deletion nothing.
func priceOf(request string) float64 {
	method, address, _ := strings.Cut(request, " ")
	switch {
	case method == "DELETE":
		return 0
	case method == "HEAD", method == "GET" && !strings.Contains(address, "prefix="):
		return *readPrice
	}
	return *writePrice
}

// wake gives the idle job one row, and then more than it can handle.
func (b *billing) wake() string {
	idle, sent := b.jobs[0], time.Now()
	b.broker.Send(b.t, "idle", `{"n": 0, "k": 0}`)
	framework.Eventually(b.t, "the first row", func(context.Context) error { return framework.Unless(len(idle.out.Rows()) > 0, nil, "there is none") })
	took := time.Since(sent)
	note := fmt.Sprintf("The idle job commits its first row after %.1f s, or %.2f intervals.", took.Seconds(), float64(took)/float64(flink.DefaultCheckpointInterval))
	if !b.rests {
		return note
	}
	b.waitForCores("the lower reservation", func(cores float64) bool { return cores < 1 })
	load, began := b.broker.Produce(b.t, "idle", fullLoad), time.Now()
	defer load.Stop()
	b.waitForCores("the whole reservation", func(cores float64) bool { return cores >= 1 })
	return note + fmt.Sprintf(" Under full load its reservation is back after %.0f s.", time.Since(began).Seconds())
}
