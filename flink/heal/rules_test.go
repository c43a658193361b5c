package heal

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

var update = flag.Bool("update", false, "write the golden file anew")

// examples are what Flink or Kubernetes says of each kind of trouble. Without a process it is the job's newest exception.
var examples = []struct{ rule, process, text string }{
	{"taskmanager-heap", "", "java.lang.OutOfMemoryError: Java heap space"},
	{"taskmanager-heap", taskManager, "java.lang.OutOfMemoryError: GC overhead limit exceeded"},
	{"taskmanager-metaspace", taskManager, "exited with code 239: java.lang.OutOfMemoryError: Metaspace. The metaspace out-of-memory error has occurred. This can mean two things: …"},
	{"taskmanager-direct-memory", taskManager, "java.lang.OutOfMemoryError: Direct buffer memory. The direct out-of-memory error has occurred. This can mean two things: …"},
	{"taskmanager-direct-memory", "", "java.lang.OutOfMemoryError: Cannot reserve 1048576 bytes of direct buffer memory (allocated: 7348224, limit: 8388608)"},
	{"taskmanager-container", taskManager, "exited with code 137 (OOMKilled)"},
	{"taskmanager-disk", taskManager, volumeEviction},
	{"taskmanager-disk", taskManager, limitEviction},
	{"taskmanager-claim", "", claimFull},
	{"node-disk", taskManager, nodeEviction},
	{"jobmanager-heap", jobManager, "exited with code 239: java.lang.OutOfMemoryError: Java heap space"},
	{"jobmanager-metaspace", jobManager, "java.lang.OutOfMemoryError: Metaspace"},
	{"jobmanager-direct-memory", jobManager, "java.lang.OutOfMemoryError: Direct buffer memory"},
	{"jobmanager-container", jobManager, "exited with code 137 (OOMKilled)"},
	{"network-buffers", "", "java.io.IOException: Insufficient number of network buffers: required 65, but only 40 available."},
	{"frame-size", "", "org.apache.flink.runtime.rpc.exceptions.RpcException: The method requestJobResult's result size 20971520 exceeds the maximum size 10485760 ."},
	{"rpc-timeout", "", "java.util.concurrent.TimeoutException: Invocation of [RemoteRpcInvocation(TaskExecutorGateway.submitTask(…))] at recipient [pekko.tcp://flink@tm:6122/user/rpc/taskmanager_0] timed out.\n" +
		"\tat a.B.c(D.java:1)\nCaused by: org.apache.pekko.pattern.AskTimeoutException: Ask timed out on [Actor[pekko.tcp://flink@tm:6122/user/rpc/taskmanager_0]] after [10000 ms]"},
	{"checkpoint-timeout", "", "org.apache.flink.util.FlinkRuntimeException: Exceeded checkpoint tolerable failure threshold. The latest checkpoint failed due to Checkpoint expired before completing."},
	{"missing-class", "", "java.lang.ClassNotFoundException: com.example.Click"},
	{"state-mismatch", "", "org.apache.flink.util.StateMigrationException: The new state serializer must not be incompatible with the old one"},
	{"unreadable-record", "", "java.io.IOException: Failed to deserialize consumer record due to\n\tat a.B.c(D.java:1)\n" +
		"Caused by: org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.JsonParseException: Unrecognized token 'x'"},
	{"error-page", "", "com.fasterxml.jackson.core.JsonParseException: Unexpected character ('<' (code 60)): expected a valid value"},
	{"failed-initializer", "", "java.lang.NoClassDefFoundError: Could not initialize class com.example.Rates"},
	{"unreachable-kafka", "", "org.apache.kafka.common.errors.TimeoutException: Timeout expired after 60000ms while awaiting InitProducerId"},
	{"same-failure", "", ownError},
	{"missing-source", "", "org.apache.kafka.common.errors.UnknownTopicOrPartitionException: This server does not host this topic-partition."},
	{"missing-rights", "", "org.apache.kafka.common.errors.TopicAuthorizationException: Not authorized to access topics: [clicks]\n\tat org.apache.flink.connector.kafka.source.reader.KafkaPartitionSplitReader.fetch(X.java:1)"},
	{"unclassified", "", "com.example.Broken: no"},
	{"lost-process", "", "org.apache.flink.runtime.jobmaster.JobMasterException: TaskManager with id tm-1 is no longer reachable."},
	{"lost-process", taskManager, "exited with code 1"},
	{"unreachable-service", "", "java.net.ConnectException: Connection refused"},
}

// TestRecordedFailuresFindTheirRule has what real Flink said.
func TestRecordedFailuresFindTheirRule(t *testing.T) {
	for name, want := range map[string]string{
		"oom-heap": "taskmanager-heap", "ask-timeout": "rpc-timeout", "checkpoint-expired": "checkpoint-timeout", "heartbeat-timeout": "lost-process",
		"tm-killed": "lost-process", "throw-always": "unclassified", "changed-uid-jmlog": "state-mismatch",
	} {
		for _, version := range []string{"1.20.5", "2.3.0"} {
			raw, err := os.ReadFile("../failure/testdata/" + version + "/" + name + ".json")
			if err != nil {
				t.Fatal(err)
			}
			var recorded struct{ Text string }
			if err := json.Unmarshal(raw, &recorded); err != nil {
				t.Fatal(err)
			}
			s := newStory(version)
			s.fails(recorded.Text)
			first := s.Signs[0]
			if got := ruleFor(first.ID, first.Source).id; got != want {
				t.Errorf("Flink %s, %s: %s finds rule %q, want %s", version, name, first.ID, got, want)
			}
		}
	}
}

// repeat has a job fail in the same way every minute until there is something to do, at most for two hours. Without that it
// is what is said instead, and after how many failures.
func repeat(s *story, process, text string) (said Remedy, after int) {
	return repeatWith(s, s.pass, process, text)
}

// repeatWorking is repeat for a job that makes progress between its failures.
func repeatWorking(s *story, process, text string) (said Remedy, after int) {
	return repeatWith(s, s.works, process, text)
}

// repeatFor is repeat for an example. Without progress, same-failure takes over from the rules that do not act.
func repeatFor(s *story, rule, process, text string) (said Remedy, after int) {
	if rule == "taskmanager-claim" {
		s.Disks, s.Spec.StateStorage.Root = flink.Disks{Kind: flink.DiskOfClaim, Default: "10Gi"}, "s3://b/state"
	}
	if rule == "unclassified" || rule == "lost-process" {
		return repeatWorking(s, process, text)
	}
	return repeat(s, process, text)
}

func repeatWith(s *story, between func(time.Duration), process, text string) (said Remedy, after int) {
	for times := 1; times <= 120; times++ {
		if process == "" {
			s.fails(text)
		} else {
			s.dies(process, text)
		}
		r := Decide(s.Case)
		if r.Acts() {
			return r, times
		}
		if r.Holds != "" && after == 0 {
			said, after = r, times
		}
		between(time.Minute)
	}
	return said, after
}

func TestWhatIsDecidedForEachKindOfFailure(t *testing.T) {
	var b strings.Builder
	for _, e := range examples {
		r, times := repeatFor(newStory("2.3"), e.rule, e.process, e.text)
		whose := ""
		if e.process != "" {
			whose = e.process + ": "
		}
		fmt.Fprintf(&b, "%s%s\n  %s", whose, strings.ReplaceAll(e.text, "\n", "\n  "), e.rule)
		if times == 0 {
			b.WriteString(": left to Flink\n\n")
			continue
		}
		fmt.Fprintf(&b, " after %d failures: %s\n  evidence: %s\n", times, r.Symptom, r.Evidence)
		for _, c := range r.Changes {
			fmt.Fprintf(&b, "  change %s from %q to %q\n", c.Field, c.Before, c.After)
		}
		if r.Stop != "" {
			fmt.Fprintf(&b, "  stop: %s\n", r.Stop)
		}
		if r.Holds != "" {
			fmt.Fprintf(&b, "  hold: %s\n", r.Holds)
		}
		if r.ProvenBy > 0 {
			fmt.Fprintf(&b, "  proven after %s\n", r.ProvenBy)
		}
		b.WriteByte('\n')
	}
	const file = "testdata/decisions.golden"
	if *update {
		if err := os.WriteFile(file, []byte(b.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), b.String()); diff != "" {
		t.Errorf("differs from %s (-want +got):\n%s", file, diff)
	}
}

func TestEachRuleHasAnExampleThatItDecides(t *testing.T) {
	for _, r := range rules {
		found := false
		for _, e := range examples {
			if e.rule != r.id {
				continue
			}
			found = true
			s := newStory("1.20")
			got, _ := repeatFor(s, e.rule, e.process, e.text)
			if got.Acts() != r.acts() || got.Rule != r.id && (r.acts() || r.holds != "") {
				t.Errorf("%s: %q is decided as %+v", r.id, e.text, got)
			}
			if _, counted := r.newest(s.Signs); !counted {
				t.Errorf("%s: %q is not counted: %+v", r.id, e.text, s.Signs)
			}
		}
		if !found {
			t.Errorf("%s has no example", r.id)
		}
	}
}

func TestEachStepOfARuleIsAValidSpecThatFlinkGets(t *testing.T) {
	for _, version := range flink.FlinkVersions() {
		for _, r := range rules {
			for _, cure := range r.cures {
				s := newStory(version)
				steps := cure.steps(s.Case)
				if len(steps) == 0 {
					t.Errorf("%s with Flink %s: a cure without a step", r.id, version)
				}
				for _, step := range steps {
					spec := with(s.Spec, step)
					if faults := flink.Validate("default", "clicks", nil, spec); len(faults) > 0 {
						t.Errorf("%s with Flink %s: %v: %v", r.id, version, step, faults)
					}
					rendered(t, spec, step)
				}
			}
		}
	}
}

// rendered checks that the processes of a run are told of each change.
func rendered(t *testing.T, spec flink.Spec, step []flink.Change) {
	t.Helper()
	told := func(spec flink.Spec) (string, error) {
		place := config.Place{FlinkVersion: spec.FlinkVersion, StateRoot: "file:///srv/state", Upload: "/srv/upload"}
		c, err := config.For(flink.Launch{Run: flink.Run{UID: "j", Term: 1, Run: 1}, Tenant: "default", Spec: spec}, place)
		return c.YAML + strings.Join(slices.Concat(c.JobManager.JVM, c.JobManager.Args, c.TaskManager.JVM, c.TaskManager.Args), "\n"), err
	}
	after, err := told(spec)
	if err != nil {
		t.Errorf("%v: %v", step, err)
	}
	for _, c := range step {
		if c.Field == flink.FieldTaskManagerDisk {
			continue // it is for the pod
		}
		if before, err := told(spec.With(c.Field, c.Before)); err == nil && before == after { // an error: it does not even start without
			t.Errorf("Flink %s is not told of %s", spec.FlinkVersion, c.Field)
		}
	}
}

func TestEachRuleHasWordsAndLimits(t *testing.T) {
	known := []string{unclassified, sameFailure, processEnded}
	kinds := map[string]failure.Kind{}
	for _, row := range failure.Rows() {
		known, kinds[row.ID] = append(known, row.ID), row.Kind
	}
	for i, r := range rules {
		if r.symptom == "" || r.id == "" || len(r.signs) == 0 || r.within == 0 {
			t.Errorf("rule %d is not complete: %+v", i, r)
		}
		if r.acts() && (r.times < 2 || r.lasts == 0) || len(r.cures) > 0 && r.proof == 0 || r.stop != "" && !r.inRow && (r.times < 5 || r.lasts < 3*time.Minute) {
			t.Errorf("%s acts too early, or without a proof", r.id)
		}
		for _, sign := range slices.Concat(r.signs, r.hiddenBy) {
			if !slices.Contains(known, sign) {
				t.Errorf("%s: no failure is called %s", r.id, sign)
			}
		}
		for _, sign := range r.signs {
			if r.stop != "" && r.lasting() && kinds[sign] != failure.Permanent {
				t.Errorf("%s stops a job for %s, which can pass", r.id, sign)
			}
			for _, other := range rules[i+1:] {
				if slices.Contains(other.signs, sign) && (other.process == r.process || other.process == "" || r.process == "") {
					t.Errorf("%s and %s are both about %s", r.id, other.id, sign)
				}
			}
		}
	}
}
