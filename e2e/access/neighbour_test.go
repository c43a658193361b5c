package access

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// load is the worst that a tenant can send of one kind. Each of its 64 senders repeats a call.
type load struct {
	name, method string
	request      func(sender, n int) string
	anonymous    bool
}

func jobsOf(tenant, prefix string, jobs, parallelism int) string {
	all := make([]string, jobs)
	for i := range all {
		all[i] = fmt.Sprintf(`{"metadata": {"tenant": %q, "name": "%s-%d"}, "spec": {"cluster": "%[1]s-1", "flinkVersion": "2.3", "parallelism": %[4]d,
			"jar": {"uri": "local:///j.jar"}}}`, tenant, prefix, i, parallelism)
	}

	return `{"jobs": [` + strings.Join(all, ",") + "]}"
}

func loads() []load {
	same := func(request string) func(int, int) string { return func(int, int) string { return request } }
	yaml := "apiVersion: waterwheel.dev/v1\nkind: Job\nspec: {podTemplate: {" + strings.Repeat("k", 900) + ": [" + strings.Repeat("1,", 120_000) + "1]}}"
	edits := []string{jobsOf("acme", "j0", 500, 2), jobsOf("acme", "j0", 500, 3)}

	return []load{
		{name: "manifests", method: "ManifestService/PreviewManifest", request: same(fmt.Sprintf(`{"tenant": "acme", "manifest": {"yaml": %q}}`, yaml))},
		{name: "edits", method: "JobService/ApplyJobs", request: func(sender, n int) string { return edits[(sender+n)%2] }},
		{name: "lists", method: "JobService/ListJobs", request: same(`{"tenant": "acme", "pageSize": 500, "orderBy": "severity"}`)},
		{name: "items", method: "JobService/ApplyJobs", request: same(`{"jobs": [` + strings.Repeat("{},", 170_000) + "{}]}")},
		{name: "anonymous", method: "AccessService/GetLogin", request: same("{}"), anonymous: true},
	}
}

// BenchmarkNeighbour compares one tenant's apply beside a quiet tenant, and beside one with 5,000 jobs and 200 watches that sends its
// worst. The median may be twice as long. The senders are in the hub's process, so their time and memory count too.
func BenchmarkNeighbour(b *testing.B) {
	v := newVendor(b)
	v.customer("acme")
	v.customer("globex")
	vendor, modest := v.caller(v.secretOf(v.token(v.root, "all", "--all-tenants --role admin")), ""), v.callerOf("globex", "ci", "operator")
	for i := range 10 {
		vendor.call("JobService/ApplyJobs", jobsOf("acme", fmt.Sprint("j", i), 500, 1))
	}
	greedy := []caller{v.callerOf("acme", "one", "operator"), v.callerOf("acme", "two", "operator")}
	for _, l := range loads() {
		b.Run(l.name, func(b *testing.B) {
			for b.Loop() {
				quiet := modest.applyTimes(3 * time.Second)
				ctx, stop := context.WithCancel(b.Context())
				var senders sync.WaitGroup
				for i := range 200 {
					senders.Go(func() { _, _ = greedy[i%2].openWatch(ctx, "acme") })
				}
				for i := range 64 {
					senders.Go(func() { l.send(ctx, greedy[i%2], i) })
				}
				loud := modest.applyTimes(20 * time.Second)
				stop()
				senders.Wait()
				var memory runtime.MemStats
				runtime.ReadMemStats(&memory)
				b.ReportMetric(quiet[len(quiet)/2], "quiet-ms")
				b.ReportMetric(loud[len(loud)/2]/quiet[len(quiet)/2], "median-ratio")
				b.ReportMetric(loud[len(loud)*99/100], "p99-ms")
				b.ReportMetric(float64(memory.Sys>>20), "most-MiB")
			}
		})
	}
}

func (l load) send(ctx context.Context, c caller, sender int) {
	if l.anonymous {
		c.bearer = ""
	}
	for n := 0; ctx.Err() == nil; n++ {
		_, _ = c.post(ctx, l.method, "application/json", strings.NewReader(l.request(sender, n)))
	}
}

// applyTimes edits a job every 50 ms, and returns the sorted milliseconds that the edits took.
func (c caller) applyTimes(during time.Duration) (times []float64) {
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for end := time.Now().Add(during); time.Now().Before(end); <-tick.C {
		began := time.Now()
		if got := c.call("JobService/ApplyJobs", jobsOf("globex", "shop", 1, 1+len(times)%7)); !strings.Contains(got, `"applied"`) {
			c.t.Fatalf("the modest tenant is refused: %.300s", got)
		}
		times = append(times, time.Since(began).Seconds()*1000)
	}
	slices.Sort(times)

	return times
}
