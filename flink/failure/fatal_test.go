package failure_test

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink/failure"
)

func TestTheTaskThatEndsATaskManagerIsFoundInALogAndInAPod(t *testing.T) {
	const (
		task  = "Source: people[1] -> Sink: db[2]"
		outer = "java.lang.RuntimeException: Writing records to JDBC failed.\n"
		inner = "Caused by: org.postgresql.util.PSQLException: ERROR: value too long for type character varying(10)\n"
		fatal = "Fatal error occurred while executing the TaskManager. Shutting it down...\n"
		inPod = "\t... suppressed 14 lines\n" + inner + "\t...\n\t... suppressed 9 lines\n\t... 17 more\n... in thread " + task + " (1/2)#3\n"
	)
	for name, text := range map[string]string{
		"log": "2027-01-04 10:00:00,001 ERROR org.apache.flink.runtime.taskmanager.Task [] - FATAL - exception in exception handler of task " +
			task + " (1/2)#3 (ab_cd_0_3).\n" + outer + "\tat a.B.close(B.java:1)\n" + inner + "\tat a.B.c(B.java:2)\n" +
			"2027-01-04 10:00:00,002 WARN  x - stops\njava.lang.Exception: later\nCaused by: a.Other: noise\n",
		"pod":                  "An earlier error\na.B: c\n... in thread main\n" + fatal + outer + inPod,
		"pod with a large row": "xxxx') was aborted: ERROR: value too long\n" + inPod,
	} {
		c := failure.OfFatalTask(text)
		if c == nil || c.Task != task || c.String() != inner[len("Caused by: "):len(inner)-1] {
			t.Errorf("%s: got %+v", name, c)
		}
	}
	if c := failure.OfFatalTask(fatal + "a.RegistrationTimeoutException: none\n... in thread flink-pekko.actor.default-dispatcher-4\n"); c != nil {
		t.Errorf("no task has ended this process, but got %+v", c)
	}
	if got := failure.SinksIn(task); got != "Sink: db[2]" {
		t.Errorf("its sinks are %q", got)
	}
}
