//go:build apiserver

package agent

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/plan"
)

const (
	adminUser = "waterwheel-test" // as whom the JobManagers are played
	steadyFor = time.Minute       // the rows of each job are sampled once in that time

	// The chart's requests are for so many jobs. Its values.yaml says what to add for each further one.
	jobsOfRequests   = 10
	millicoresPerJob = 3
	bytesPerJob      = 1 << 20

	// heapAllowance is for what a process builds at its first job, such as the tables of codecs, and for maps, which do not shrink.
	heapAllowance = 4 << 20
	// watchLife is longer than any watch lasts. Until its end, a watch keeps a buffer for the largest object that it has
	// seen: 1.3 MiB after a ConfigMap with a jar.
	watchLife = 11 * time.Minute
)

func BenchmarkCarry(b *testing.B) {
	for b.Loop() {
		c := NewCluster(b, false)
		in := install(b, c, agentKubeconfig(b, c))
		must(b, pause(b.Context(), 10*time.Second)) // for its watches
		start := in.usage()
		b.Logf("start jobs=%d %s", len(in.jobs), start)
		for round := range 3 {
			in.createJobs()
			if round == 0 { // so that one process carries the jobs of all rounds
				in.restartAgent()
				in.checkSteady()
			}
			in.deleteJobs()
		}
		in.checkPeak()
		in.awaitUsageOf(start)
	}
}

func (in *installation) checkPeak() {
	peak, limit := in.agent.Peak(), in.resources.Limits.Memory().Value()
	in.b.Logf("peak_mib=%d limit_mib=%d", peak>>20, limit>>20)
	if peak == 0 || peak > limit {
		in.b.Errorf("the agent's peak is %d MiB, and the chart's limit is %d", peak>>20, limit>>20)
	}
}

func (in *installation) restartAgent() {
	in.checkPeak()
	in.agent.Kill()
	killed := time.Now()
	in.startAgent()
	in.await(startLimit, func() error {
		if situations := situationsAt(in.statusAddress); situations[plan.InSync] != len(in.jobs) {
			return fmt.Errorf("after the restart the jobs are %v", situations)
		}
		return nil
	})
	asked, err := in.cluster.Audit(AgentUser, killed, time.Now())
	must(in.b, err)
	in.b.Logf("restarted seconds=%.0f requests=%s", time.Since(killed).Seconds(), asked.Words())
	if asked.By["create:deployments"]+asked.By["delete:deployments"] > 0 {
		in.b.Error("the agent replaced runs after its restart")
	}
}

// checkSteady measures the agent while JobManagers renew their leases and record checkpoints: it watches each such write.
func (in *installation) checkSteady() {
	b := in.b
	ctx, stop := context.WithCancel(b.Context())
	played := make(chan error, 1)
	go func() { played <- play(ctx, in.cluster, in.jobs) }()
	defer func() { stop(); must(b, <-played) }()
	must(b, pause(ctx, settle))
	in.takeSamples()
	before, from := in.usage(), time.Now()
	must(b, pause(ctx, steadyFor))
	after, to, fewest := in.usage(), time.Now(), slices.Min(in.takeSamples())
	asked, err := in.cluster.Audit(AgentUser, from, to)
	must(b, err)
	flinks, err := in.cluster.Audit(adminUser, from, to)
	must(b, err)
	millicores := int64(1000 * (after.CPU - before.CPU) / to.Sub(from))
	b.Logf("steady millicores=%d %s fewest_samples=%d flink_writes_per_s=%.0f requests=%s",
		millicores, after, fewest, float64(flinks.By["patch:configmaps"])/to.Sub(from).Seconds(), asked.Words())
	further, request := int64(max(len(in.jobs)-jobsOfRequests, 0)), in.resources.Requests
	cpu, memory := request.Cpu().MilliValue()+further*millicoresPerJob, request.Memory().Value()+further*bytesPerJob
	if millicores > cpu || after.Resident > memory {
		b.Errorf("the agent uses %dm and %d MiB, and the chart says to request %dm and %d MiB", millicores, after.Resident>>20, cpu, memory>>20)
	}
	if asked.By[statusWrite] > 2*len(in.jobs) { // a young job settles, and gets its first findings
		b.Errorf("the agent wrote %d statuses of jobs that only complete checkpoints", asked.By[statusWrite])
	}
	if fewest == 0 {
		b.Errorf("a job was not sampled for %s", steadyFor)
	}
}

// takeSamples is how often each job was sampled since the last call.
func (in *installation) takeSamples() (counts []int64) {
	byJob := map[string]int64{}
	for _, played := range in.jobManagers.byHost.Range {
		m := played.(*jobManager)
		byJob[m.run.UID] += m.samples.Swap(0)
	}
	for _, job := range in.jobs {
		counts = append(counts, byJob[job.UID])
	}
	return counts
}

// awaitUsageOf leaves idle connections the time to close, and watches the time to be renewed.
func (in *installation) awaitUsageOf(start usage) {
	in.await(watchLife, func() error {
		now := in.usage()
		if now.Heap > start.Heap+heapAllowance || now.Goroutines > start.Goroutines || now.Files > start.Files {
			return fmt.Errorf("without jobs the agent has %s, and it started with %s", now, start)
		}
		in.b.Logf("end %s", now)
		return nil
	})
}
