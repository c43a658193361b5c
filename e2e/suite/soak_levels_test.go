//go:build e2e && !kind

package suite

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/suite/internal/soak"
	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

// soakGauge is a kind of figure, with how much it varies without a leak.
type soakGauge struct {
	name  string
	slack float64
}

var (
	goResident   = soakGauge{"resident MiB", 24} // the hub allows four times its live heap as garbage
	goLiveHeap   = soakGauge{"live heap MiB", 3}
	goRoutines   = soakGauge{"goroutines", 20}   // an agent has from no job to two
	jvmResident  = soakGauge{"resident MiB", 64} // heap and caches get their pages at the first use
	jvmLiveHeap  = soakGauge{"live heap MiB", 8}
	jvmMetaspace = soakGauge{"metaspace MiB", 4}
	storedMiB    = soakGauge{"MiB", 4 * soakStateMiB} // the snapshots that are kept share more or fewer files
	storedFiles  = soakGauge{"files", 100}
	hubDiskMiB   = soakGauge{"MiB", 8}
)

type soakFigure struct {
	of string
	soakGauge
}

// soakLevels are the samples of a soak. The log of commands gets each of them.
type soakLevels struct {
	*soakScene

	jcmd    string
	samples map[soakFigure][]soak.Sample
}

func newSoakLevels(t *testing.T, s *soakScene) *soakLevels {
	jdk, err := flinkdist.FindJDK(t.Context(), flinkdist.Compiler, nil)
	framework.Must(t, err)
	return &soakLevels{s, filepath.Join(jdk.Home, "bin", "jcmd"), map[soakFigure][]soak.Sample{}}
}

func (l *soakLevels) add(of string, gauge soakGauge, life int, value float64) {
	figure, at := soakFigure{of, gauge}, time.Since(l.began).Round(time.Second)
	l.samples[figure] = append(l.samples[figure], soak.Sample{At: at, Life: life, Value: value})
	fmt.Fprintf(l.env.Client.Log, "sample at %s: %s, %s, life %d: %.1f\n", at, of, gauge.name, life, value)
}

// measure samples each figure between two events. A job gathers snapshots only in its own half, so each half is a life of storage.
func (l *soakLevels) measure(t *testing.T, half int) {
	hubDir, agentsDir := filepath.Join(string(l.dev), "hub"), filepath.Join(string(l.dev), "agents")
	config, err := hub.LoadConfig(filepath.Join(hubDir, "hub.yaml"))
	framework.Must(t, err)
	l.measureGo(t, "hub", onlyProcess(t, l.dev.Hub), config.Metrics.Listen)
	for _, cluster := range l.env.Clusters {
		config, err := os.ReadFile(filepath.Join(agentsDir, cluster, "agent.yaml"))
		framework.Must(t, err)
		l.measureGo(t, "agent "+cluster, onlyProcess(t, func() []int { return l.dev.Agent(cluster) }), captured(t, config, `^listen: (\S+)`))
	}
	for name, j := range l.jobs {
		for _, role := range []framework.Role{framework.JobManager, framework.TaskManager} {
			l.measureJVM(t, name+" "+string(role), onlyProcess(t, func() []int { return l.dev.JVMs(j.Spec.Cluster, j.FlinkUID, role) }))
		}
	}
	var mib, files float64
	for _, j := range l.jobs {
		for _, size := range j.bucket.Files(t, stateInBucket) {
			mib += float64(size) / (1 << 20)
			files++
		}
	}
	l.add("state storage", storedMiB, half, mib)
	l.add("state storage", storedFiles, half, files)
	l.add("disks of agents", storedMiB, half, diskUse(t, agentsDir))
	l.add("disk of the hub", hubDiskMiB, half, diskUse(t, hubDir))
}

func (l *soakLevels) measureGo(t *testing.T, of string, pid int, address string) {
	resp, err := (&http.Client{Timeout: time.Minute}).Get("http://" + address + "/metrics")
	framework.Must(t, err)
	defer resp.Body.Close()
	metrics, err := io.ReadAll(resp.Body)
	framework.Must(t, err)
	l.add(of, goResident, pid, residentMiB(t, pid))
	goal, percent := capturedNumber(t, metrics, `^go_memstats_next_gc_bytes (\S+)`), capturedNumber(t, metrics, `^go_gc_gogc_percent (\S+)`)
	l.add(of, goLiveHeap, pid, goal/(1+percent/100)/(1<<20))
	l.add(of, goRoutines, pid, capturedNumber(t, metrics, `^go_goroutines (\S+)`))
}

// measureJVM asks for a histogram, which first collects all garbage: an old generation can otherwise fill for hours.
func (l *soakLevels) measureJVM(t *testing.T, of string, pid int) {
	l.add(of, jvmResident, pid, residentMiB(t, pid))
	out, err := exec.CommandContext(framework.Context(t), l.jcmd, strconv.Itoa(pid), "GC.class_histogram\nVM.metaspace basic scale=KB").CombinedOutput()
	if err != nil {
		t.Fatalf("jcmd for the %s: %v\n%s", of, err, out)
	}
	l.add(of, jvmLiveHeap, pid, capturedNumber(t, out, `^Total +\d+ +(\d+)`)/(1<<20))
	l.add(of, jvmMetaspace, pid, capturedNumber(t, out, `Both:.* ([\d.]+) KB (?:\(.*\) )?used`)/(1<<10))
}

// onlyProcess waits until the processes of earlier runs have ended.
func onlyProcess(t *testing.T, find func() []int) int {
	t.Helper()
	var pids []int
	framework.Eventually(t, "a single process", func(context.Context) error {
		pids = find()
		return framework.Unless(len(pids) == 1, nil, "there are %v", pids)
	})
	return pids[0]
}

// residentMiB leaves out the pages of files, which the kernel gives and takes.
func residentMiB(t *testing.T, pid int) float64 {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	framework.Must(t, err)
	return capturedNumber(t, status, `^RssAnon:\s+(\d+) kB`) / (1 << 10)
}

// diskUse counts blocks, since the length of a database grows in large steps.
func diskUse(t *testing.T, dir string) (mib float64) {
	framework.Must(t, filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if errors.Is(err, fs.ErrNotExist) && path != dir { // checkpoints vanish meanwhile
			return nil
		}
		if err == nil && info.Mode().IsRegular() {
			mib += float64(info.Sys().(*syscall.Stat_t).Blocks*512) / (1 << 20)
		}
		return err
	}))
	return mib
}

func captured(t *testing.T, text []byte, pattern string) string {
	t.Helper()
	found := regexp.MustCompile("(?m)" + pattern).FindSubmatch(text)
	if found == nil {
		t.Fatalf("no line matches %s in a text that ends with:\n%s", pattern, text[max(0, len(text)-2000):])
	}
	return string(found[1])
}

func capturedNumber(t *testing.T, text []byte, pattern string) float64 {
	t.Helper()
	value, err := strconv.ParseFloat(captured(t, text, pattern), 64)
	framework.Must(t, err)
	return value
}

func (l *soakLevels) check(t *testing.T, mustKnow bool) {
	for figure, samples := range l.samples {
		if verdict := soak.Judge(samples, figure.slack).Verdict; verdict == soak.Grows || verdict == soak.NotKnown && mustKnow {
			t.Errorf("%s, %s: %s. Its samples, as time, life and value: %v", figure.of, figure.name, verdict, samples)
		}
	}
}

// String is the closing table.
func (l *soakLevels) String() string {
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "OF\tFIGURE\tLIFE\tSECOND QUARTER\tLAST QUARTER\tLIMIT\tVERDICT")
	for _, f := range slices.SortedFunc(maps.Keys(l.samples), func(a, b soakFigure) int { return strings.Compare(a.of+a.name, b.of+b.name) }) {
		trend := soak.Judge(l.samples[f], f.slack)
		fmt.Fprintf(table, "%s\t%s\t%s\t%.1f\t%.1f\t%.1f\t%s\n", f.of, f.name, trend.Span, trend.Early, trend.Late, trend.Limit, trend.Verdict)
	}
	table.Flush()
	return text.String()
}
