package kube

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The message is what Flink 2.3's log4j writes with the pattern of a pod.
func TestARestartedTaskManagerTellsWhichTaskHasEndedIt(t *testing.T) {
	const message = "Fatal error occurred while executing the TaskManager. Shutting it down...\n" +
		"java.lang.RuntimeException: Writing failed.\n\t...\n\t... suppressed 7 lines\n" +
		"Caused by: java.sql.SQLException: ERROR: too long\n\t... 10 more\n... in thread Source: people[1] -> Sink: db[2] (1/1)#3\n"
	at := time.Date(2030, 1, 31, 8, 0, 0, 0, time.UTC)
	pod := &corev1.Pod{}
	end := &corev1.ContainerStateTerminated{ExitCode: 1, Message: message, FinishedAt: metav1.NewTime(at)}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: mainContainer(pod), LastTerminationState: corev1.ContainerState{Terminated: end}}}

	got := processOf(pod)
	const cause = "java.sql.SQLException: ERROR: too long"
	if c := got.FatalTask; c.String() != cause || c.Task != "Source: people[1] -> Sink: db[2]" || !c.At.Equal(at) {
		t.Errorf("the task's failure is %+v", c)
	}
	if got.Reason != "exited with code 1: "+cause {
		t.Errorf("its last words are %q", got.Reason)
	}
}
