//go:build e2e && kind

package suite

import (
	"context"
	"flag"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/fleet"
)

var (
	fullCacheFor    = flag.Duration("full-cache", 20*time.Minute, "for how long TestFullCache reads its state after filling it")
	fullCacheMemory = flag.String("full-cache-memory", "", "spec.taskManager.memory of TestFullCache; empty: the default")
)

const (
	// Each key has 16 hashes in hex, which are 2 KiB that RocksDB cannot compress. So all keys have 1 GiB.
	fullCacheKeys = 1 << 19
	hashesOfAKey  = 16
	// safePercent of the limit leaves room for what a faster machine allocates, and for peaks between two samples.
	safePercent = 85
	// fillsWithin allows for a few hundred rows a second.
	fillsWithin = 20 * time.Minute
)

// A job with the default sizes fills 1 GiB in RocksDB. Then it reads and rewrites all keys as fast as it can, and is not killed.
func TestFullCache(t *testing.T) {
	env := setup(t)
	job := env.NewJob("cache")
	job.Spec.SQL, job.Spec.Sizing, job.Spec.JavaOptions = fullCacheSQL(), "", nil
	job.Spec.Extra = `  flinkConfiguration:
    state.backend.type: rocksdb
    state.backend.rocksdb.metrics.block-cache-usage: "true"
    state.backend.rocksdb.metrics.block-cache-capacity: "true"`
	if *fullCacheMemory != "" {
		job.Spec.Sizing = "  taskManager: {memory: " + *fullCacheMemory + "}"
	}
	job.Start(t)
	w := &cacheWatch{env: env, job: job, pod: kube.Pod(t, job, framework.TaskManager).Name}
	defer func() { t.Logf("peak: %s", w.peak) }()

	began := time.Now()
	w.watchUntil(t, func() bool { return w.rows >= fullCacheKeys || time.Since(began) > fillsWithin })
	if w.rows < fullCacheKeys {
		t.Fatalf("the job has filled only %d of %d keys in %s", w.rows, fullCacheKeys, fillsWithin)
	}
	filledAt, rowsOfFill := time.Now(), w.rows
	t.Logf("filled in %.0f s", filledAt.Sub(began).Seconds())
	w.watchUntil(t, func() bool { return time.Since(filledAt) >= *fullCacheFor })

	f := job.Flink(t)
	t.Logf("%.0f rows a second for %s; %d checkpoints, the last of %d MiB; the cache had up to %d of %d MiB",
		float64(w.rows-rowsOfFill)/time.Since(filledAt).Seconds(), *fullCacheFor, f.Checkpoints, f.StateBytes>>20, w.cacheUsed>>20, w.cacheCapacity>>20)
	if !f.Running || f.Restores > 0 {
		t.Errorf("the job has not run without a break: %+v", f)
	}
	if f.StateBytes < 1<<30 {
		t.Errorf("the last checkpoint has %d MiB, want 1 GiB", f.StateBytes>>20)
	}
	if w.peak.anonymous > w.peak.limit*safePercent/100 {
		t.Errorf("the TaskManager has used more than %d %% of its limit", safePercent)
	}
	if w.cacheCapacity == 0 || w.cacheUsed < w.cacheCapacity*95/100 {
		t.Error("the cache was never full")
	}
}

// fullCacheSQL numbers its rows. An odd factor makes each round of them visit all keys, far apart. Only the first round has values.
func fullCacheSQL() string {
	hashes := make([]string, hashesOfAKey)
	for i := range hashes {
		hashes[i] = fmt.Sprintf("SHA512(CAST(n * %d + %d AS STRING))", hashesOfAKey, i)
	}
	return fmt.Sprintf(`CREATE TABLE ticks (tick INT, t AS PROCTIME()) WITH ('connector' = 'datagen', 'rows-per-second' = '1000000000');
CREATE TABLE sizes (id BIGINT, visits BIGINT, size INT) WITH ('connector' = 'blackhole');
INSERT INTO sizes SELECT id, COUNT(*), CHAR_LENGTH(MAX(kept)) FROM (
  SELECT MOD(n * 324503, %[1]d) AS id, CASE WHEN n <= %[1]d THEN CONCAT(%[2]s) END AS kept
  FROM (SELECT COUNT(tick) OVER (ORDER BY t) AS n FROM ticks)
) GROUP BY id;`, fullCacheKeys, strings.Join(hashes, ", "))
}

// cacheWatch follows a job and its only TaskManager.
type cacheWatch struct {
	env *framework.Env
	job *framework.Job
	pod string

	peak                     containerMemory
	rows                     int64 // that have reached the state
	cacheUsed, cacheCapacity int64 // the most bytes seen
}

// watchUntil takes a sample every ten seconds, and logs one of each minute.
func (w *cacheWatch) watchUntil(t *testing.T, isDone func() bool) {
	t.Helper()
	tick := time.Tick(10 * time.Second)
	for i := 0; !isDone(); i++ {
		<-tick
		var now containerMemory
		framework.Eventually(t, "a sample of "+w.pod, func(ctx context.Context) (err error) {
			w.checkNeverEnded(t)
			now, err = readContainerMemory(ctx, w.job.Spec.Cluster, w.pod)
			if err != nil {
				return err
			}
			return w.readMetrics(ctx)
		})
		w.peak = w.peak.orMore(now)
		if i%6 == 0 {
			t.Logf("%d rows; cache %d MiB; %s", w.rows, w.cacheUsed>>20, now)
		}
	}
	w.checkNeverEnded(t)
}

func (w *cacheWatch) checkNeverEnded(t *testing.T) {
	t.Helper()
	const reasons = "jsonpath={.status.reason}{.status.containerStatuses[*]..terminated.reason}"
	if reason := kube.Kubectl(t, w.job.Spec.Cluster, "get", "pod", w.pod, "-o", reasons); reason != "" {
		t.Fatalf("the TaskManager ended after %d rows: %s", w.rows, reason)
	}
}

// readMetrics asks Flink about the last vertex, which has the state.
func (w *cacheWatch) readMetrics(ctx context.Context) error {
	client, jobURL := w.env.FlinkClient(w.job.Spec.Cluster), w.job.Status.Links.FlinkUI+"/jobs/"+w.job.Status.Flink.JobID
	var job struct {
		Vertices []struct {
			ID      string
			Metrics struct {
				Rows int64 `json:"read-records"`
			}
		}
	}
	if err := framework.GetJSON(ctx, client, jobURL, &job); err != nil {
		return err
	}
	last := job.Vertices[len(job.Vertices)-1]
	w.rows = max(w.rows, last.Metrics.Rows)

	metricsURL := jobURL + "/vertices/" + last.ID + "/subtasks/metrics"
	var names []struct{ ID string }
	if err := framework.GetJSON(ctx, client, metricsURL, &names); err != nil {
		return err
	}
	for _, name := range names {
		_, kind, _ := strings.Cut(name.ID, "block-cache-")
		most := map[string]*int64{"usage": &w.cacheUsed, "capacity": &w.cacheCapacity}[kind]
		if most == nil {
			continue
		}
		var values []struct{ Max float64 }
		if err := framework.GetJSON(ctx, client, metricsURL+"?get="+url.QueryEscape(name.ID), &values); err != nil {
			return err
		}
		for _, value := range values {
			*most = max(*most, int64(value.Max))
		}
	}
	return nil
}

// containerMemory is in bytes. At the limit the kernel drops page cache, and kills for anonymous memory.
type containerMemory struct{ limit, anonymous, pageCache int64 }

func (m containerMemory) String() string {
	return fmt.Sprintf("%d MiB anonymous and %d MiB of page cache, of a limit of %d MiB", m.anonymous>>20, m.pageCache>>20, m.limit>>20)
}

func (m containerMemory) orMore(other containerMemory) containerMemory {
	return containerMemory{other.limit, max(m.anonymous, other.anonymous), max(m.pageCache, other.pageCache)}
}

// readContainerMemory reads the cgroup of a TaskManager, in either version.
func readContainerMemory(ctx context.Context, cluster, pod string) (containerMemory, error) {
	const script = `cd /sys/fs/cgroup; if [ -d memory ]; then cat memory/memory.stat; else echo "max $(cat memory.max)"; cat memory.stat; fi`
	text, err := kube.Node(cluster).Kubectl(ctx, "-n", fleet.JobNamespace, "exec", pod, "-c", "taskmanager", "--", "sh", "-c", script)
	stat := map[string]int64{}
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		stat[name], _ = strconv.ParseInt(value, 10, 64)
	}
	m := containerMemory{stat["max"] + stat["hierarchical_memory_limit"], stat["anon"] + stat["rss"], stat["file"] + stat["cache"]}
	hasLimit := m.limit > 0 && m.limit < 1<<40
	return m, framework.Unless(hasLimit && m.anonymous > 0, err, "the cgroup shows no limit, or no use: %s", text)
}
