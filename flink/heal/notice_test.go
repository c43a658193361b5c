package heal

import (
	"fmt"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

const (
	heapError = "java.lang.OutOfMemoryError: Java heap space"
	lostError = "org.apache.flink.runtime.jobmaster.JobMasterException: TaskManager with id tm-1 is no longer reachable."
	ownError  = "java.lang.RuntimeException: cannot process 50\n" + ownFrame + "\nCaused by: java.lang.IllegalStateException: test failure at 50"
	ownFrame  = "\tat org.apache.flink.streaming.api.operators.KeyedProcessOperator.processElement(KeyedProcessOperator.java:88)"
)

// counted is how often a kind of failure was seen.
func (s *story) counted(id string) int {
	for _, sign := range s.Signs {
		if sign.ID == id {
			return sign.Count
		}
	}
	return 0
}

func TestAFailureCountsOnceHoweverOftenItIsSeen(t *testing.T) {
	s := newStory("2.3")
	s.fails(heapError)
	for range 10 {
		s.pass(time.Second)
		s.look()
	}
	s.dies(taskManager, "exited with code 1")
	s.look()
	if heap, ended := s.counted("out-of-heap"), s.counted(processEnded); heap != 1 || ended != 1 {
		t.Errorf("counted %d and %d, want each once: %+v", heap, ended, s.Signs)
	}
}

// TestAJobThatFailedForGoodCountsOnce: Flink gives no time for the failure that a job ended with.
func TestAJobThatFailedForGoodCountsOnce(t *testing.T) {
	s := newStory("2.3")
	for run := 1; run <= 3; run++ {
		s.Run.REST.Job.State, s.Run.REST.Job.Cause = flink.JobFailed, &flink.Cause{Class: "com.example.Broken"}
		for range 3 {
			s.look()
			s.pass(time.Second)
		}
		if got := s.counted(unclassified); got != run {
			t.Errorf("after %d runs: %d", run, got)
		}
		s.starts()
	}
}

func TestEndsOfProcessesCountWhereTheOldOnesAreGone(t *testing.T) {
	s := newStory("2.3")
	for range 3 {
		s.dies(taskManager, "exited with code 137 (OOMKilled)")
		s.pass(time.Minute)
	}
	s.Run.TaskManagers = []flink.Process{{State: flink.ProcessRunning, ID: "tm-2"}} // another pod took its place
	s.look()
	s.dies(taskManager, "exited with code 137 (OOMKilled)")
	if got := s.counted("container-memory"); got != 4 {
		t.Errorf("counted %d, want 4", got)
	}
}

func TestAProcessThatSomebodyEndedIsNoFailure(t *testing.T) {
	for _, p := range []flink.Process{
		{State: flink.ProcessExited},
		{State: flink.ProcessExited, ExitCode: 143},
		{State: flink.ProcessExited, ExitCode: 137},
		{State: flink.ProcessExited, ExitCode: -1, Reason: "Evicted: the node was low on memory"},
		{State: flink.ProcessRunning, Restarts: 1, Reason: "exited with code 143"},
	} {
		if signs := Notice(nil, flink.RunObserved{TaskManagers: []flink.Process{p}}, nil, noon); len(signs) > 0 {
			t.Errorf("%+v: %+v", p, signs)
		}
	}
}

func TestAFailureIsForgottenOnceItStaysAway(t *testing.T) {
	s := newStory("2.3")
	s.fails(heapError)
	s.works(23 * time.Hour)
	if s.counted("out-of-heap") != 1 {
		t.Error("forgotten within a day")
	}
	s.works(2 * time.Hour)
	if len(s.Signs) != 0 {
		t.Errorf("a day later there is still %+v", s.Signs)
	}
	s.fails(heapError)
	s.starts()
	s.works(59 * time.Minute)
	if s.counted("out-of-heap") != 1 {
		t.Error("forgotten although the new run has not worked for long")
	}
	s.works(2 * time.Minute)
	if len(s.Signs) != 0 {
		t.Errorf("the new run has worked for an hour, and there is still %+v", s.Signs)
	}
}

func TestCheckpointsThatExpireCountWhileTheJobGoesOn(t *testing.T) {
	s := newStory("2.3")
	s.Run.REST.Job.CheckpointFailure = "Checkpoint expired before completing."
	for range 120 {
		s.look()
		s.pass(time.Minute)
	}
	if got := s.counted("checkpoint-expired"); got < 6 || got > 12 {
		t.Errorf("counted %d within two hours, with a limit of ten minutes", got)
	}
}

func TestOnlySoManyKindsAreKept(t *testing.T) {
	var signs []flink.Sign
	for i := range 2 * flink.MaxSigns {
		signs = append(signs, flink.Sign{ID: fmt.Sprint(i), Count: 1, First: noon, Last: noon.Add(time.Duration(i) * time.Second)})
	}
	had := signs[0]
	got := Notice(signs, flink.RunObserved{}, nil, noon.Add(time.Minute))
	if len(got) != flink.MaxSigns || got[0].ID != fmt.Sprint(flink.MaxSigns) || signs[0] != had {
		t.Errorf("kept %d from %+v on", len(got), got[0])
	}
}
