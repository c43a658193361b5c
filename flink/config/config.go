package config

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/memory"
	"github.com/waterwheel-io/waterwheel/flink/option"
)

// Place is where a run is brought up: one host, all on loopback, unless
// Kubernetes is set. Paths are absolute.
type Place struct {
	FlinkVersion string            // of the distribution, in full (2.3.0), or as far as it is known (2.3)
	StateRoot    string            // default root of state: a URI or an absolute path
	Upload       string            // web.upload.dir; the jar stands below it, see JarPath
	Files        string            // directory of the job's files on a host; empty: it has none
	Archive      string            // directory for how the run's job ended; empty: below the run's state, if it keeps any
	Ports        Ports             // of a host; in Kubernetes each pod has an address of its own, and the ports are fixed
	Settings     map[string]string // Flink settings of the place, which a spec may override; reserved ones are left out
	Variables    map[string]string // what $(NAME) in a setting stands for; nil: it stays, since in Kubernetes the kubelet replaces it
	Kubernetes   *Kubernetes       // nil: a host
}

// Ports are the JobManager's, on loopback. TaskManagers choose theirs themselves.
type Ports struct{ REST, RPC, Blob int }

// JarID is the name under which a run's JobManager knows the program's jar.
const JarID = "job.jar"

// ArchiveKey is the Flink setting that says where a JobManager writes how its job ended.
const ArchiveKey = "jobmanager.archive.fs.dir"

// AnswersFor is for how long a JobManager repeats an answer about a job's checkpoints. That a job is over it tells at once.
const AnswersFor = 500 * time.Millisecond

// archiveInPod is where that is in Kubernetes for a run that keeps no state: the directory outlives its container.
const archiveInPod = "file:///tmp/ended"

// jobKeptDays is for how long a JobManager remembers a job that is over. Flink does not start with more than 248.
const jobKeptDays = 240

// JarPath is where the jar has to stand before the JobManager starts.
func JarPath(upload string) string { return upload + "/flink-web-upload/" + JarID }

// The entry points.
const (
	jobManagerMain  = "dev.waterwheel.launcher.JobManager" // Flink's session cluster, with the fence
	taskManagerMain = "org.apache.flink.runtime.taskexecutor.TaskManagerRunner"
	podMain         = "dev.waterwheel.launcher.TaskManager" // the same, which works on when it is evicted
)

// Config is all that the processes of a run are told.
type Config struct {
	YAML        string // config.yaml
	Log4j       string // log4j.properties
	JobManager  Process
	TaskManager Process
	Dirs        Directories
}

// Process is how one JVM is started.
type Process struct {
	JVM  []string // flags, before the class path
	Main string
	Args []string // after "--configDir DIR"
}

// Instance is one start of a process: what differs between two of the same kind.
type Instance struct {
	ID        string // resource id of a TaskManager, never used twice in a run
	Java      string
	ClassPath string
	ConfDir   string
	TmpDir    string // its own, there before it starts
	LogFile   string // empty: it logs to its console alone
}

// Command is the command line of one start.
func (p Process) Command(i Instance) []string {
	cmd := append([]string{i.Java}, p.JVM...)
	cmd = append(cmd,
		"-Djava.io.tmpdir="+i.TmpDir)
	crash := i.TmpDir + "/java"
	if i.LogFile != "" {
		cmd = append(cmd, "-Dlog.file="+i.LogFile)
		crash = strings.TrimSuffix(i.LogFile, ".log")
	}
	cmd = append(cmd,
		"-Dlog4j.configurationFile=file:"+i.ConfDir+"/log4j.properties",
		"-XX:ErrorFile="+crash+".hs_err",
		"-cp", i.ClassPath, p.Main, "--configDir", i.ConfDir)
	cmd = append(cmd, p.Args...)
	cmd = append(cmd, "-D", "io.tmp.dirs="+i.TmpDir)
	if p.Main == taskManagerMain || p.Main == podMain {
		cmd = append(cmd, "-D", "taskmanager.resource-id="+i.ID)
	}
	return cmd
}

// For writes the configuration of one run. An error says which field of the
// spec cannot be satisfied, and how it could be.
func For(l flink.Launch, place Place) (Config, error) {
	c, s, err := build(l, place)
	if err != nil {
		return Config{}, err
	}
	c.YAML = s.yaml()
	if place.Kubernetes != nil {
		c.JobManager.Args = slices.Concat(c.JobManager.Args, place.Kubernetes.jobManagerArgs(), s.references())
		c.TaskManager.Main = podMain
		c.TaskManager.Args = slices.Concat(c.TaskManager.Args, place.Kubernetes.taskManagerArgs(), s.references())
	}
	return c, nil
}

// build is For with the settings apart.
func build(l flink.Launch, place Place) (c Config, s settings, err error) {
	if err := checkName("tenant", l.Tenant); err != nil {
		return c, s, err
	}
	if err := checkName("job uid", l.Run.UID); err != nil {
		return c, s, err
	}
	names, err := namesOf(place.FlinkVersion)
	if err != nil {
		return c, s, err
	}
	c.Log4j = log4j
	root := StateRoot(l.Spec, place.StateRoot)
	if place.Kubernetes != nil {
		c.Log4j = place.Kubernetes.log4j()
		if err := place.Kubernetes.check(l.Spec, root); err != nil {
			return c, s, err
		}
	}
	c.Log4j = withLevels(c.Log4j+quiet(l.Spec), l.Spec.LogLevels)
	if place.Kubernetes == nil || root != "" {
		c.Dirs = Dirs(root, l.Tenant, l.Run)
	}
	var jobManagerParts memory.JobManager
	if c.JobManager, jobManagerParts, err = jobManager(l.Spec, place); err != nil {
		return c, s, err
	}
	var parts memory.TaskManager
	if c.TaskManager, parts, err = taskManager(l.Spec, place); err != nil {
		return c, s, err
	}
	s = settingsOf(l.Spec, place, names, c.Dirs, parts, jobManagerParts.Heap)
	ownBuffers := buffersFor(parts.FrameworkHeap+parts.TaskHeap, int64(max(l.Spec.TaskManager.Slots, 1)), c.Dirs)
	c.TaskManager.Args = append(c.TaskManager.Args, bufferArgs(&s, given(l.Spec, place), ownBuffers)...)
	if place.Variables != nil {
		if err := s.replaceVariables(place.Variables); err != nil {
			return c, s, err
		}
	}
	return c, s, nil
}

// settingsOf puts the settings in the order of who has the last word: the
// product's defaults, the place's, the spec's, and what nobody may change.
func settingsOf(spec flink.Spec, place Place, n names, dirs Directories, parts memory.TaskManager, jobManagerHeap int64) settings {
	var s settings
	defaults(&s, spec, n, parts)
	autoscaleDefaults(&s, spec, place)
	rocksDBDefaults(&s, spec, place)
	bufferDefaults(&s, jobManagerHeap, dirs)
	free(&s, n, chooseSpeed(spec, place, parts).Options)
	if place.Kubernetes != nil {
		place.Kubernetes.defaults(&s, spec)
	}
	s3Defaults(&s, spec, dirs)
	unbound(&s, place.Settings, spec.FlinkConfiguration)
	free(&s, n, place.Settings)
	free(&s, n, spec.FlinkConfiguration)
	if k := place.Kubernetes; k != nil {
		k.addresses(&s)
		fixed(&s, spec, place)
		k.highAvailability(&s, spec, dirs)
		k.connections(&s)
	} else {
		hostAddresses(&s, place)
		fixed(&s, spec, place)
		s.set("high-availability.type", "NONE") // a lost JobManager means: this run is over
	}
	state(&s, dirs)
	// Flink writes how a job ended here before it deletes the job's checkpoints: the end outlives the JobManager.
	s.set(ArchiveKey, cmp.Or(place.Archive, dirs.Ended, archiveInPod))
	return s
}

// Retained checkpoints. Who starts from one must find it until it is read, also while a cluster that is taken for lost goes on: so
// they have to last for a while.
const (
	retainedFor  = 30 * time.Second
	minRetained  = 3
	mostRetained = 30
)

// retained is how many checkpoints a job keeps.
func retained(interval time.Duration) int {
	return min(max(int((retainedFor+interval-1)/interval), minRetained), mostRetained)
}

// defaults are settings that a user may change.
func defaults(s *settings, spec flink.Spec, n names, parts memory.TaskManager) {
	s.set("parallelism.default", strconv.Itoa(int(max(spec.Parallelism, 1))))
	s.set("execution.checkpointing.interval", millis(spec.CheckpointInterval()))
	s.set("execution.checkpointing.num-retained", strconv.Itoa(retained(spec.CheckpointInterval())))
	// Flink's own restarts are for what passes within a minute or two. After
	// them the job is FAILED and the agent starts the next run, with a longer
	// back-off and from a snapshot that it has named.
	s.set("restart-strategy.type", "exponential-delay")
	s.set("restart-strategy.exponential-delay.initial-backoff", "500 ms")
	s.set("restart-strategy.exponential-delay.backoff-multiplier", "2.0")
	s.set("restart-strategy.exponential-delay.max-backoff", "20 s")
	s.set("restart-strategy.exponential-delay.jitter-factor", "0.1")
	s.set("restart-strategy.exponential-delay.reset-backoff-threshold", "5 min")
	s.set("restart-strategy.exponential-delay.attempts-before-reset-backoff", "10")
	s.set("heartbeat.interval", "2000")
	s.set("heartbeat.timeout", "12000")
	s.set("metrics.fetcher.update-interval", "1000")
	s.set("taskmanager.network.sort-shuffle.min-buffers", strconv.FormatInt(shuffleBuffers(parts.Network, spec.TaskManager.Slots), 10))
	// A TaskManager that is up before its JobManager would look again after ten
	// seconds only; most of a warm start would be that wait.
	s.set("cluster.registration.error-delay", "500 ms")
	// With all slots there a job starts at once. With some it waits this long
	// for the rest: TaskManagers offer theirs one by one, and a job that begins
	// with the first is rescaled a moment later, which is a second outage and
	// overwrites the proof of what was restored.
	s.set(n.waitTimeout, "5 min")
	s.set(n.stabilizationAtSubmit, "5 s")
	if n.stabilizationWhileRunning != "" {
		s.set(n.stabilizationWhileRunning, "1 s")
	}
	s.set(n.cooldown, "2 s")
}

// bounds are defaults above which another setting may not go: with one that does Flink starts neither the job nor itself.
var bounds = []struct {
	setting, bound string
	most           time.Duration // as defaults sets the bound
}{
	{"heartbeat.interval", "heartbeat.timeout", 12 * time.Second},
	{"restart-strategy.exponential-delay.initial-backoff", "restart-strategy.exponential-delay.max-backoff", 20 * time.Second},
}

// unbound leaves a bound to Flink, whose own is wider, where a place or a spec sets what may be above it.
func unbound(s *settings, given ...map[string]string) {
	for _, b := range bounds {
		for _, g := range given {
			if v, said := g[b.setting]; said && !within(v, b.most) {
				s.drop(b.bound)
			}
		}
	}
}

// within reports whether a duration of Flink's is at most so long: milliseconds, or a number with its unit. Of units that
// this does not know it is not sure, and says no.
func within(value string, most time.Duration) bool {
	value = strings.ReplaceAll(value, " ", "")
	if _, err := strconv.ParseUint(value, 10, 64); err == nil {
		value += "ms"
	}
	d, err := time.ParseDuration(value)
	return err == nil && d <= most
}

// free takes settings of a place or a spec, in order of their keys. Validation
// refused the reserved ones; that they are left out here too does not depend on it. Parts of memory are arguments.
func free(s *settings, n names, given map[string]string) {
	for _, key := range slices.Sorted(maps.Keys(given)) {
		own := n.own(key)
		if _, both := given[own]; both && own != key {
			continue
		}
		if kind := option.Of(key).Kind; kind != option.Ours && kind != option.Memory {
			s.dropTwins(own)
			s.set(own, given[key])
		}
	}
}

// fixed are settings on which promises of Waterwheel rest, wherever a run is.
// Each is reserved, as are those of the functions below.
func fixed(s *settings, spec flink.Spec, place Place) {
	s.set("web.submit.enable", "true")
	s.set("web.upload.dir", place.Upload)
	// State is read from REST after each wake: a cache of three seconds, Flink's
	// default, would make every answer a story of the past.
	s.set("web.refresh-interval", strconv.FormatInt(AnswersFor.Milliseconds(), 10))
	// An hour after its end, Flink's default, a JobManager forgets a job: an agent that was away for longer would take a
	// finished one for lost, and run it again. The second name is that of 2.3 and later.
	s.set("jobstore.expiration-time", strconv.Itoa(jobKeptDays*24*60*60))
	s.set("completed-application-store.expiration-time", strconv.Itoa(jobKeptDays)+" d")
	s.set("jobmanager.scheduler", "adaptive")
	s.set("taskmanager.numberOfTaskSlots", strconv.Itoa(int(max(spec.TaskManager.Slots, 1))))
	// Without it a TaskManager survives an OutOfMemoryError and keeps the leak.
	s.set("taskmanager.jvm-exit-on-oom", "true")
}

// hostAddresses keep all of a run on loopback.
func hostAddresses(s *settings, place Place) {
	const loopback = "127.0.0.1"
	s.set("jobmanager.rpc.address", loopback)
	s.set("jobmanager.rpc.port", strconv.Itoa(place.Ports.RPC))
	s.set("jobmanager.bind-host", loopback)
	s.set("taskmanager.bind-host", loopback)
	s.set("taskmanager.host", loopback)
	s.set("rest.address", loopback)
	s.set("rest.bind-address", loopback)
	s.set("rest.port", strconv.Itoa(place.Ports.REST))
	s.set("rest.bind-port", strconv.Itoa(place.Ports.REST))
	s.set("blob.server.port", strconv.Itoa(place.Ports.Blob))
}

// state says where checkpoints and savepoints go. Without directories they stay
// in the JobManager's memory and end with it: a job that keeps none may do so.
func state(s *settings, dirs Directories) {
	if dirs == (Directories{}) {
		s.set("execution.checkpointing.storage", "jobmanager")
		return
	}
	s.set("execution.checkpointing.dir", dirs.Checkpoints)
	s.set("execution.checkpointing.savepoint-dir", dirs.Savepoints)
	s.set("execution.checkpointing.create-subdir", "true") // <dir>/<job id>/chk-N is how the newest is found
	s.set("execution.checkpointing.externalized-checkpoint-retention", "RETAIN_ON_CANCELLATION")
}

func millis(d time.Duration) string { return fmt.Sprintf("%d ms", max(d.Milliseconds(), 1)) }
