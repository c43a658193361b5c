package rehearsal

import (
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

var began = time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)

const savepoint = "s3://bucket/state/acme/0123456789abcdef0123456789abcdef/savepoints/t1-r1-0/savepoint-1"

func begin() Rehearsal {
	return Rehearsal{Tenant: "acme", UID: "0123456789abcdef0123456789abcdef", FlinkVersion: "2.3"}.Begin(began)
}

// healthy is a job that runs in Kubernetes, and has a checkpoint.
func healthy() Seen {
	pod := flink.Process{State: flink.ProcessRunning, ID: "pod", Node: "worker"}
	s := Seen{Kubernetes: true, Order: begin().Order("eu-1"), Status: flink.Status{State: flink.Running, RecordedGeneration: 1}}
	s.Order.Spec.StateStorage.Root, s.Status.Flink.Checkpoints = "s3://bucket/state", 1
	s.Run = flink.RunObserved{
		JobManager: pod, TaskManagers: []flink.Process{pod}, REST: flink.REST{Reachable: true, JobsListed: true, TaskManagers: 1},
		HA: &flink.HAData{Graph: true, Pointers: true, Newest: 1, Renewed: began},
	}
	return s
}

func factsOf(s Seen, after time.Duration) Facts {
	s.Status.Conditions = append(s.Status.Conditions, Observe(s)...)
	return Facts{Status: s.Status, HasOrder: true, Connected: true, HubStarted: began, Now: began.Add(after)}
}

// restoring is a rehearsal that has its savepoint.
func restoring(s Seen) Rehearsal {
	r := Next(Next(begin(), factsOf(s, 0)), factsOf(s, 0))
	s.Status = flink.Status{State: flink.Suspended, RecordedGeneration: 2, Snapshot: flink.Snapshot{Kind: flink.KindSavepoint, Path: savepoint}}
	return Next(r, factsOf(s, 0))
}

func restoredFrom(path string) Seen {
	s := healthy()
	s.Status.RecordedGeneration, s.Status.Restored.Proven, s.Status.Restored.Actual = 3, true, path
	return s
}

func gone(r Rehearsal, purge error) Rehearsal {
	return Next(r, Facts{Status: flink.Status{Gone: true, Conditions: []flink.Condition{CleanupCondition(purge)}}, Now: began})
}

func TestAHealthyClusterPassesEachStep(t *testing.T) {
	r := Next(restoring(healthy()), factsOf(restoredFrom(savepoint), 0))
	if r.State() != Running || !r.Order("eu-1").Deleted {
		t.Errorf("before its cleanup it is %s, with the order %+v", r.State(), r.Order("eu-1"))
	}
	if left := gone(r, errors.New("denied")); *left.step(Cleanup) != (Step{Cleanup, Warning, StateLeft, "denied"}) {
		t.Errorf("after a failed deletion: %+v", left.Steps)
	}
	r = gone(r, nil)
	for _, s := range r.Steps {
		if s.Outcome != Passed || s.Advice().Message == "" {
			t.Errorf("%+v", s)
		}
	}
	if r.State() != Passed || r.IsDue(began.Add(6*24*time.Hour)) || !r.IsDue(began.Add(7*24*time.Hour)) {
		t.Errorf("it is %s, and must be due after a week", r.State())
	}
}

func TestABrokenLinkWarnsOrFails(t *testing.T) {
	for off, want := range map[flink.FeaturesOff]Step{
		"fence export": {Image, Warning, FeaturesOff, "features off: fence, export"},
		"start":        {Image, Failed, LauncherMisfit, "features off: start"},
	} {
		s := restoredFrom(savepoint)
		s.Status.Flink.FeaturesOff = off
		r := gone(Next(restoring(healthy()), factsOf(s, 0)), nil)
		if got := *r.step(Image); got != want || got.Advice().Remedy == "" {
			t.Errorf("without %s: got %+v, want %+v", off, got, want)
		}
	}
}

func TestAnotherSnapshotProvesNoRestore(t *testing.T) {
	r := Next(restoring(healthy()), factsOf(restoredFrom(savepoint+"0"), 5*time.Minute))
	if failed, _ := r.FailedStep(); failed.Name != Restore {
		t.Errorf("%+v", r.Steps)
	}
}

func TestAnOrdinarySidecarIsAWarning(t *testing.T) {
	s := healthy()
	s.Run.PodChanges = flink.PodChanges{Words: "added container istio-proxy", HasOrdinarySidecar: true}
	r := gone(Next(restoring(s), factsOf(restoredFrom(savepoint), 0)), nil)
	if *r.step(Admission) != (Step{Admission, Warning, OrdinarySidecar, "added container istio-proxy"}) || r.State() != Passed {
		t.Errorf("it is %s: %+v", r.State(), r.Steps)
	}
}

func TestEachFaultFailsItsStepInTime(t *testing.T) {
	waits := func(id, why string) func(*Seen) {
		return func(s *Seen) { s.Run.JobManager.ID, s.Run.JobManager.Waiting = id, why }
	}
	for name, c := range map[string]struct {
		plant func(*Seen)
		step  StepName
		quote string
	}{
		"policy": {waits("", "PodRefused: no cost-center"), Admission, "no cost-center"},
		"quota":  {waits("", flink.WaitsForQuota+": exceeded quota"), Quota, "exceeded quota"},
		"image":  {waits("pod", "ImagePull: not found"), Image, "not found"},
		"key": {func(s *Seen) {
			s.Run.JobManager.Waiting, s.Run.JobManager.Reason = "CrashLoop: back-off", "AccessDeniedException: s3://bucket/state/acme: 403"
		}, Storage, "403"},
		"bucket":     {func(s *Seen) { s.Acts = plan.Acts{LastErr: "Access Denied (Service: Amazon S3)"} }, Storage, "Access Denied"},
		"network":    {func(s *Seen) { s.Run.REST.Err = "i/o timeout" }, Connection, "i/o timeout"},
		"API server": {func(s *Seen) { s.Run.HA = &flink.HAData{} }, HighAvailability, ""},
		"no storage": {func(s *Seen) { s.Order.Spec.StateStorage.Root = "" }, Storage, ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := healthy()
			s.Status.State, s.Run.REST, s.Run.HA = flink.Starting, flink.REST{}, &flink.HAData{Renewed: began}
			c.plant(&s)
			r := Next(Next(begin(), factsOf(s, 0)), factsOf(s, time.Minute))
			failed, _ := r.FailedStep()
			if advice := failed.Advice(); failed.Name != c.step || !strings.Contains(failed.Quote, c.quote) || advice.Who == "" || advice.Remedy == "" {
				t.Errorf("%+v", r.Steps)
			}
			if !r.Order("eu-1").Deleted || r.step(Restore).Outcome != NotReached {
				t.Errorf("it goes on: %+v", r)
			}
		})
	}
}

func TestAFaultOfFlinkItselfIsNotBlamedOnTheKeysOfTheStorage(t *testing.T) {
	for want, text := range map[Cause]string{
		HeapTooSmall: "java.io.IOException: The state storage at s3://bucket/state needs more memory for 8 open files\n" +
			"Caused by: java.lang.OutOfMemoryError: Java heap space",
		NoPlugin: "UnsupportedFileSystemSchemeException: Could not find a file system implementation for scheme 's3'.",
	} {
		s := healthy()
		s.Status.State, s.Acts.LastErr = flink.Starting, text
		failed, _ := Next(begin(), factsOf(s, 0)).FailedStep()
		if failed.Name != Storage || failed.Cause != want || failed.Advice().Remedy == "" {
			t.Errorf("want %s, got %+v", want, failed)
		}
	}
}

func TestAnOlderAgentIsNotAskedForAFunctionThatItLacks(t *testing.T) {
	for _, opensFiles := range []bool{false, true} {
		r := begin()
		r.OpensFiles = opensFiles
		if text := r.Order("eu-1").Spec.SQL; strings.Contains(text, "OpenFiles") != opensFiles {
			t.Errorf("opens files: %t; the job is %s", opensFiles, text)
		}
	}
}

func TestFullNodesAreToldWhatTheCheckNeeds(t *testing.T) {
	for _, isFull := range []bool{true, false} {
		s := healthy()
		s.Status.State, s.Run.JobManager.Waiting, s.Run.JobManager.WantsRoom = flink.Starting, "Unschedulable: no node", isFull
		failed, _ := Next(Next(begin(), factsOf(s, 0)), factsOf(s, 3*time.Minute)).FailedStep()
		advice, ordered := failed.Advice(), s.Order.Spec.JobManager
		namesSize := strings.Contains(advice.Message, ordered.CPU+" CPU and "+ordered.Memory+" for a JobManager")
		if namesSize != isFull || strings.Contains(advice.Remedy, "tolerations") == isFull {
			t.Errorf("nodes are full: %t; got %+v", isFull, advice)
		}
	}
}

func TestAnObstacleThatPassesFailsNothing(t *testing.T) {
	s := healthy()
	s.Status.State, s.Run.JobManager.Waiting = flink.Starting, "Unschedulable: no node yet"
	r := Next(begin(), factsOf(s, 0))
	if again := Next(r, factsOf(s, 2*time.Minute)); !reflect.DeepEqual(again, r) {
		t.Errorf("waiting changed it: %+v", again)
	}
	if r = Next(r, factsOf(healthy(), 4*time.Minute)); r.Phase != Checkpointing {
		t.Errorf("%+v", r)
	}
}
