package heal

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// transient are texts of failures of the network and of Flink's own processes.
func transient() []string {
	var texts []string
	for _, row := range failure.Rows() {
		class, message := "java.lang.Exception", "no"
		if len(row.Classes) > 0 {
			class = row.Classes[0]
		}
		if len(row.Texts) > 0 {
			message = row.Texts[0]
		}
		if !strings.Contains(class, ".") {
			class = "org.example." + class
		}
		text := class + ": " + message
		if v := failure.Classify(failure.Parse(text), failure.AtRunning); v.Kind == failure.Transient && !slices.Contains(ofProgram, v.ID) {
			texts = append(texts, text)
		}
	}
	return texts
}

func TestNoJobIsStoppedForFailuresThatCanPass(t *testing.T) {
	texts := transient()
	if len(texts) < 20 {
		t.Fatalf("only %d texts", len(texts))
	}
	rapid.Check(t, func(t *rapid.T) {
		s := newStory("2.3")
		some := rapid.SliceOfN(rapid.SampledFrom(texts), 1, 3).Draw(t, "texts")
		for i := range 100 {
			s.fails(some[i%len(some)])
			if r := Decide(s.Case); r.Stop != "" {
				t.Fatalf("stopped: %+v", r)
			}
			s.pass(time.Duration(rapid.IntRange(1, 600).Draw(t, "seconds")) * time.Second)
		}
	})
}

// TestAnyHistoryKeepsTheLimits has an agent look after a job with any troubles.
func TestAnyHistoryKeepsTheLimits(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := newStory(rapid.SampledFrom(flink.FlinkVersions()).Draw(t, "version"))
		some := rapid.SliceOfN(rapid.SampledFrom(examples), 1, 4).Draw(t, "troubles")
		failures := 0 // since the job last changed
		for range rapid.IntRange(1, 150).Draw(t, "steps") {
			switch e := rapid.SampledFrom(some).Draw(t, "trouble"); {
			case rapid.IntRange(0, 9).Draw(t, "calm") == 0:
				s.works(time.Duration(rapid.IntRange(1, 200).Draw(t, "minutes")) * time.Minute)
			case e.process != "":
				s.dies(e.process, e.text)
				failures++
			default:
				s.fails(e.text)
				failures++
			}
			if n := len(s.Decisions); n > 0 && s.Decisions[n-1].Outcome == flink.Trying {
				s.judges()
			}
			if r := Decide(s.Case); r.Acts() {
				if failures < 2 && len(s.Decisions) == 0 {
					t.Fatalf("changed after the first failure: %+v", r)
				}
				checkRemedy(t, s, r)
				s.carriesOut(r)
				failures = 0
			}
			s.pass(time.Duration(rapid.IntRange(1, 1200).Draw(t, "seconds")) * time.Second)
		}
	})
}

func checkRemedy(t *rapid.T, s *story, r Remedy) {
	if r.Symptom == "" || r.Evidence == "" || len(r.Changes) > 0 == (r.Stop != "") {
		t.Fatalf("not one remedy with its reasons: %+v", r)
	}
	spec, today := with(s.Spec, r.Changes), 0
	if faults := flink.Validate("default", "clicks", nil, spec); len(faults) > 0 {
		t.Fatalf("%+v: %v", r, faults)
	}
	if n, _ := flink.ParseMemory(spec.TaskManager.Memory); n > s.Most {
		t.Fatalf("more memory than allowed: %+v", r)
	}
	for _, c := range r.Changes {
		if c.Before != s.Spec.Field(c.Field) || c.After == c.Before {
			t.Fatalf("no change of this spec: %+v", c)
		}
	}
	for _, d := range s.Decisions {
		if d.Outcome == flink.Trying {
			t.Fatalf("beside %+v: %+v", d, r)
		}
		// A change that did not cure one failure may cure another.
		if d.Outcome == flink.Undone && d.Rule == r.Rule && fmt.Sprint(d.Changes) == fmt.Sprint(r.Changes) {
			t.Fatalf("%+v did not help before: %+v", d, r)
		}
		if len(d.Changes) > 0 && s.Now.Sub(d.At) < 24*time.Hour {
			today++
		}
	}
	if len(r.Changes) > 0 && today >= dailyChanges {
		t.Fatalf("the fifth change of a day: %+v", r)
	}
}

// TestStepsFitAnySpec has specs that set parts of their memory, and limits, themselves.
func TestStepsFitAnySpec(t *testing.T) {
	settings := map[string][]string{
		"taskmanager.memory.task.heap.size":        {"200m", "0.5g", "600 mb"},
		"taskmanager.memory.task.off-heap.size":    {"0", "100m"},
		"taskmanager.memory.managed.size":          {"0", "300m"},
		"taskmanager.memory.managed.fraction":      {"0.1", "0.5"},
		"taskmanager.memory.network.fraction":      {"0.05", "0.3"},
		"taskmanager.memory.network.max":           {"64m", "1g"},
		"taskmanager.memory.jvm-overhead.max":      {"64m", "2g"},
		"taskmanager.memory.jvm-overhead.fraction": {"0.2"},
		"taskmanager.memory.jvm-metaspace.size":    {"256m"},
		"jobmanager.memory.heap.size":              {"300m"},
		"jobmanager.memory.jvm-overhead.max":       {"64m", "1g"},
		"state.backend.type":                       {"rocksdb", "hashmap"},
		"pekko.ask.timeout":                        {"20 s", "2 min", "45000", "5 h"},
		"pekko.framesize":                          {"20971520b", "1g"},
		"execution.checkpointing.timeout":          {"30 s", "1h", "600000", "9 d"},
	}
	rapid.Check(t, func(t *rapid.T) {
		s := newStory(rapid.SampledFrom(flink.FlinkVersions()).Draw(t, "version"))
		for _, key := range slices.Sorted(maps.Keys(settings)) {
			if rapid.IntRange(0, 3).Draw(t, "set") == 0 {
				s.Spec = s.Spec.With(flink.SettingField(key), rapid.SampledFrom(settings[key]).Draw(t, key))
			}
		}
		sizes := []string{"700Mi", "1Gi", "1500M", "2Gi", "30Gi", "200Gi"}
		s.Spec.TaskManager.Memory, s.Spec.JobManager.Memory = rapid.SampledFrom(sizes).Draw(t, "taskManager"), rapid.SampledFrom(sizes).Draw(t, "jobManager")
		s.Most = s.Spec.MostMemory()
		if faults := flink.Validate("default", "clicks", nil, s.Spec); len(faults) > 0 {
			t.Skip() // only this draw: nobody can have such a job
		}
		r := rapid.SampledFrom(rules).Draw(t, "rule")
		for _, cure := range r.cures {
			for _, step := range cure.steps(s.Case) {
				checkRemedy(t, s, Remedy{Rule: r.id, Symptom: r.symptom, Evidence: r.id, Changes: step})
				if g, is := cure.(grow); is {
					checkGrowth(t, g, s.Spec, with(s.Spec, step))
				}
			}
		}
	})
}

func checkGrowth(t *rapid.T, g grow, before, after flink.Spec) {
	had, _ := g.process.divide(before)
	has, _ := g.process.divide(after)
	for p := range had {
		if has[p] < had[p] || p == g.part && has[p] == had[p] {
			t.Fatalf("part %d has %d MiB of %d: %v", p, has[p], had[p], flink.Changes(before, after))
		}
	}
}
