package failure_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink/failure"
)

const workerFailed = `java.lang.RuntimeException: Failed to close remote bundle
	at org.apache.flink.streaming.api.runners.python.beam.BeamPythonFunctionRunner.finishBundle(BeamPythonFunctionRunner.java:463)
Caused by: java.util.concurrent.ExecutionException: java.lang.RuntimeException: Error received from SDK harness for instruction 2: Traceback (most recent call last):
%[1]s

	at java.base/java.util.concurrent.CompletableFuture.reportGet(CompletableFuture.java:396)
	... 7 more
Caused by: java.lang.RuntimeException: Error received from SDK harness for instruction 2: Traceback (most recent call last):
%[1]s

	at org.apache.beam.runners.fnexecution.control.FnApiControlClient.onNext(FnApiControlClient.java:180)`

func TestAnExceptionOfPythonIsNamedByItsPlaceInTheProgram(t *testing.T) {
	const beam = `  File "/venv/lib/python3.11/site-packages/apache_beam/runners/worker/sdk_worker.py", line 311, in _execute
    response = task()
               ^^^^^^
`
	const program = `  File "/var/lib/agent/runs/u-t1-r1/files/__main__.py", line 9, in colour
    return {1: "red"}[n]
           ~~~~~~~~~~^^^
`
	for name, c := range map[string]struct{ traceback, want string }{
		"in the program": {beam + program + "KeyError: 0", "spec.python: line 9: KeyError: 0"},
		"in a module": {
			beam + program + "  File \"/etc/waterwheel/files/lib/rules.py\", line 2, in f\nValueError: more\nthan one line",
			"spec.python: line 9: ValueError: more than one line (lib/rules.py, line 2)",
		},
		"elsewhere": {beam + "OSError: gone", "OSError: gone"},
		"that follows another one": {
			beam + program + "KeyError: 0\n\nDuring handling of the above exception, another exception occurred:\n\nTraceback (most recent call last):\n" +
				strings.Replace(program, "line 9", "line 11", 1) + "TypeError: wrong",
			"spec.python: line 11: TypeError: wrong",
		},
	} {
		chain := failure.Parse(strings.ReplaceAll(workerFailed, "%[1]s", c.traceback))
		if got := failure.Innermost(chain); got.String() != c.want {
			t.Errorf("%s: got %q, want %q", name, got.String(), c.want)
		}
	}
}

func TestAProgramInPythonIsNamedByItsPlace(t *testing.T) {
	const stack = `org.apache.flink.client.program.ProgramInvocationException: The main method caused an error: spec.python: line 5, column 3: TEXT
Caused by: dev.waterwheel.launcher.PythonException: spec.python: line 5, column 3: TEXT
	at dev.waterwheel.launcher.Python.told(Python.java:99)`
	for text, id := range map[string]string{"NameError: name 'x' is not defined": "python-program", "ConnectionError: refused": "connection-refused", "KeyError: 7": ""} {
		cause := failure.Telling(failure.Parse(strings.ReplaceAll(stack, "TEXT", text)), failure.AtStart)
		if got, want := cause.String(), "spec.python: line 5, column 3: "+text; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if v := failure.ClassifyCause(&cause, failure.AtStart); v.ID != id {
			t.Errorf("%s is %q, want %q", text, v.ID, id)
		}
	}
}

func TestAMachineWithoutPyFlinkIsNamed(t *testing.T) {
	const told = "python3 has no PyFlink. Run `python3 -m pip install apache-flink==2.3.0` there"
	cause := failure.Telling(failure.Parse("java.lang.RuntimeException: x\nCaused by: dev.waterwheel.launcher.PythonMissing: "+told), failure.AtStart)
	if v := failure.ClassifyCause(&cause, failure.AtStart); cause.Message != told || v.Kind != failure.Permanent {
		t.Errorf("got %q, %+v", cause.Message, v)
	}
}

func TestAPythonOfFunctionsThatDoesNotStartIsNamed(t *testing.T) {
	const stack = `java.lang.RuntimeException: Failed to create stage bundle factory!
Caused by: org.apache.beam.vendor.guava.v26_0_jre.com.google.common.util.concurrent.UncheckedExecutionException: java.lang.IllegalStateException: Process died with exit code 0
Caused by: java.lang.IllegalStateException: Process died with exit code 0`
	cause := failure.Innermost(failure.Parse(stack))
	if v := failure.ClassifyCause(&cause, failure.AtRunning); v.ID != "python-worker" || !strings.Contains(v.Sentence, "TaskManager's log") {
		t.Errorf("got %+v", v)
	}
}
