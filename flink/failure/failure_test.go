package failure_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// fixture is a recorded failure of real Flink.
type fixture struct {
	Scenario string
	Source   string
	Text     string
	Chain    []failure.Link
}

// stack is the recorded text, or, where the recording was cut short, the text of its chain.
func (f fixture) stack() string {
	if !strings.Contains(f.Text, "trimmed") {
		return f.Text
	}
	heads := make([]string, len(f.Chain))
	for i, l := range f.Chain {
		heads[i] = l.Class + ": " + l.Message + "\n\tat a.B.c(D.java:1)"
	}
	return strings.Join(heads, "\nCaused by: ")
}

func readFixture(t *testing.T, path string) fixture {
	t.Helper()
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var f fixture
	if err := json.Unmarshal(raw, &f); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return f
}

// expected says, for each recording, where it is read in the life of a run and
// which row must find it. An empty id means: unknown on purpose, the user's own exception.
var expected = map[string]struct {
	where failure.Where
	id    string
	kind  failure.Kind
}{
	"ask-timeout":                               {failure.AtRestore, "rpc-timeout", failure.Transient},
	"ask-timeout-jmlog":                         {failure.InLog, "rpc-timeout", failure.Transient},
	"ask-timeout-tmlog":                         {failure.InLog, "rpc-timeout", failure.Transient},
	"changed-sink-jmlog":                        {failure.AtRestore, "state-mismatch", failure.Permanent},
	"changed-uid-jmlog":                         {failure.AtRestore, "state-mismatch", failure.Permanent},
	"checkpoint-declined-tasks-not-ready-jmlog": {failure.InLog, "checkpoint-not-ready", failure.Transient},
	"checkpoint-dir-unwritable":                 {failure.AtRunning, "checkpoint-io", failure.Transient},
	"checkpoint-dir-unwritable-final":           {failure.AtRunning, "storage-broken", failure.Transient},
	"checkpoint-dir-unwritable-jmlog":           {failure.InLog, "storage-broken", failure.Transient},
	"checkpoint-expired":                        {failure.AtRunning, "checkpoint-expired", failure.Transient},
	"corrupt-metadata-jmlog":                    {failure.AtRestore, "snapshot-corrupt", failure.Permanent},
	"fail-main":                                 {failure.AtStart, "main-failed", failure.Permanent},
	"fail-main-jmlog":                           {failure.AtStart, "main-failed", failure.Permanent},
	"heartbeat-timeout":                         {failure.AtRunning, "taskmanager-silent", failure.Transient},
	"last-tm-killed":                            {failure.AtRunning, "taskmanager-lost", failure.Transient},
	"lost-state-file":                           {failure.AtRestore, "state-file-missing", failure.Permanent},
	"max-parallelism-jmlog":                     {failure.AtRestore, "max-parallelism", failure.Permanent},
	"missing-jar-jmlog":                         {failure.InLog, "jar-missing", failure.Permanent},
	"missing-savepoint-jmlog":                   {failure.AtRestore, "snapshot-missing", failure.Permanent},
	"no-job-jmlog":                              {failure.AtStart, "no-execute", failure.Permanent},
	"no-slots-default-scheduler":                {failure.AtRestore, "no-slots", failure.Transient},
	"no-slots-default-scheduler-jmlog":          {failure.AtRestore, "no-slots", failure.Transient},
	"no-slots-jmlog":                            {failure.AtRestore, "no-slots", failure.Transient},
	"oom-heap":                                  {failure.AtRunning, "out-of-heap", failure.Transient},
	"oom-heap-tm-exits":                         {failure.AtRunning, "taskmanager-lost", failure.Transient},
	"oom-heap-tm-exits-tmlog":                   {failure.InLog, "out-of-heap", failure.Transient},
	"rest-port-in-use-jmlog":                    {failure.InLog, "rest-port-taken", failure.Transient},
	"s3-bad-secret":                             {failure.AtRestore, "storage-denied", failure.Permanent},
	"s3-endpoint-down":                          {failure.AtRestore, "storage-unreachable", failure.Transient},
	"s3-no-such-bucket":                         {failure.AtRestore, "storage-no-bucket", failure.Permanent},
	"s3-on-java-25-jmlog":                       {failure.AtStart, "storage-java", failure.Permanent},
	"s3-plugin-missing":                         {failure.AtRestore, "storage-plugin", failure.Permanent},
	"savepoint-of-other-major-jmlog":            {failure.AtRestore, "snapshot-version", failure.Permanent},
	"stop-savepoint-failed":                     {failure.AtTrigger, "savepoint-directory", failure.Transient},
	"throw-always":                              {failure.AtRunning, "", failure.Unknown},
	"throw-always-jmlog":                        {failure.AtRunning, "", failure.Unknown},
	"throw-once":                                {failure.AtRunning, "", failure.Unknown},
	"tm-killed":                                 {failure.AtRunning, "taskmanager-lost", failure.Transient},
	"wrong-class-jmlog":                         {failure.AtStart, "wrong-class", failure.Permanent},
	"tm-registration-timeout-tmlog":             {failure.InLog, "taskmanager-unregistered", failure.Transient},
}

func TestEachRecordedFailureIsClassifiedAsTheTableSays(t *testing.T) {
	paths, err := filepath.Glob("testdata/*/*.json")
	if err != nil || len(paths) < 70 {
		t.Fatalf("recordings: %d, %v", len(paths), err)
	}
	seen := map[string]bool{}
	for _, path := range paths {
		name := strings.TrimSuffix(filepath.Base(path), ".json")
		seen[name] = true
		t.Run(filepath.Base(filepath.Dir(path))+"/"+name, func(t *testing.T) {
			want, ok := expected[name]
			if !ok {
				t.Fatal("a recording without an expectation")
			}
			f := readFixture(t, path)
			chain := failure.Parse(f.stack())
			if len(chain) == 0 {
				t.Fatal("no chain in the text")
			}
			v := failure.Classify(chain, want.where)
			if v.ID != want.id || v.Kind != want.kind {
				t.Errorf("got %q %q, want %q %q\n%+v", v.ID, v.Kind, want.id, want.kind, chain)
			}
			cause := failure.Innermost(chain)
			if v := failure.ClassifyCause(&cause, want.where); v.Kind != want.kind && v.Kind != failure.Unknown {
				t.Errorf("its cause %+v alone reads as %q %q, against %q", cause, v.ID, v.Kind, want.kind)
			}
		})
	}
	for name := range expected {
		if !seen[name] {
			t.Errorf("an expectation without a recording: %s", name)
		}
	}
}

func TestInnermostIsTheLastCauseOfTheRecordedChain(t *testing.T) {
	paths, _ := filepath.Glob("testdata/*/*.json")
	for _, path := range paths {
		f := readFixture(t, path)
		last := f.Chain[len(f.Chain)-1]
		want := flink.Cause{Class: last.Class, Message: failure.OneLine(last.Message)}
		if inner, ok := strings.CutPrefix(last.Message, "org.apache.flink.runtime.checkpoint.CheckpointException: "); ok {
			want = flink.Cause{Class: "org.apache.flink.runtime.checkpoint.CheckpointException", Message: inner}
		}
		got := failure.Innermost(failure.Parse(f.stack()))
		got.Top, got.By, got.Network = "", "", ""
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: (-recorded +parsed)\n%s", path, diff)
		}
	}
}

func TestParse(t *testing.T) {
	tests := []struct {
		name string
		text string
		want []failure.Link
	}{
		{"nothing", "", nil},
		{"blank", " \n\n", nil},
		{"a message alone", "something went wrong", []failure.Link{{Message: "something went wrong"}}},
		{"a class alone", "java.lang.NullPointerException", []failure.Link{{Class: "java.lang.NullPointerException"}}},
		{
			"frames and modules are no message",
			"a.B: x\n\tat java.base/java.lang.Thread.run(Thread.java:840) ~[?:?]\n\tat app//T$C.f(T.java:1)\n\t... 3 more\nCaused by: c.D: y\n\t... 18 more\n",
			[]failure.Link{{Class: "a.B", Message: "x"}, {Class: "c.D", Message: "y"}},
		},
		{
			"a doubled carrier is unwrapped",
			"java.util.concurrent.CompletionException: java.util.concurrent.CompletionException: a.B: x\n\tat p.Q.r(Q.java:1)\n" +
				"Caused by: java.util.concurrent.CompletionException: a.B: x\n\t... 2 more\nCaused by: a.B: x\n\t... 1 more\n",
			[]failure.Link{{Class: "a.B", Message: "x"}},
		},
		{
			"a carrier without its cause still tells it",
			"java.util.concurrent.CompletionException: org.apache.flink.util.SerializedThrowable: a.B: x",
			[]failure.Link{{Class: "a.B", Message: "x"}},
		},
		{
			"a message of several lines becomes one",
			"a.B: first\nsecond\tline\n\tat p.Q.r(Q.java:1)\n",
			[]failure.Link{{Class: "a.B", Message: "first second line"}},
		},
		{
			"what is suppressed is no cause",
			"a.B: x\n\tat p.Q.r(Q.java:1)\n\tSuppressed: e.F: z\n\t\tat p.Q.s(Q.java:2)\n\tCaused by: g.H: w\nCaused by: c.D: y\n",
			[]failure.Link{{Class: "a.B", Message: "x"}, {Class: "c.D", Message: "y"}},
		},
		{
			"what main() printed is not told",
			"a.B: no execute\n\nClasspath: [file:/x.jar]\n\nSystem.out: password=1\n\nSystem.err: (none)",
			[]failure.Link{{Class: "a.B", Message: "no execute"}},
		},
		{
			"the server's brackets are not part of it",
			"<Exception on server side:\na.B: x\n\tat p.Q.r(Q.java:1)\n\nEnd of exception on server side>",
			[]failure.Link{{Class: "a.B", Message: "x"}},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if diff := cmp.Diff(tt.want, failure.Parse(tt.text)); diff != "" {
				t.Errorf("(-want +got)\n%s", diff)
			}
		})
	}
}

func TestParseBoundsAnyText(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		parts := rapid.SliceOfN(rapid.OneOf(
			rapid.String(),
			rapid.SampledFrom([]string{
				"\nCaused by: ", "java.lang.Exception: ", "\n\tat a.B.c(D.java:1)", "\n\t... 3 more", strings.Repeat("é", 2000),
				"java.util.concurrent.CompletionException: ", "<Exception on server side:\n", "\n\tSuppressed: ",
			}),
		), 0, 80).Draw(t, "parts")
		chain := failure.Parse(strings.Join(parts, ""))
		if len(chain) > failure.MaxLinks {
			t.Fatalf("%d links", len(chain))
		}
		for _, l := range chain {
			if len(l.Message) > failure.MaxMessage || strings.ContainsAny(l.Message, "\n\r\t") || !utf8.ValidString(l.Message) {
				t.Fatalf("not a bounded line: %q", l.Message)
			}
		}
		failure.Classify(chain, failure.AtRunning)
	})
}

func TestTheTopIsTheFirstClassThatSaysMore(t *testing.T) {
	c := failure.Innermost([]failure.Link{
		{Class: "java.lang.Exception", Message: "Exception while creating StreamOperatorStateContext."},
		{Class: "org.apache.flink.runtime.state.BackendBuildingException", Message: "Failed"},
		{Class: "java.io.FileNotFoundException", Message: "/x"},
	})
	want := flink.Cause{
		Class: "java.io.FileNotFoundException", Message: "/x",
		Top: "org.apache.flink.runtime.state.BackendBuildingException",
	}
	if c != want {
		t.Errorf("got %+v, want %+v", c, want)
	}
	if v := failure.ClassifyCause(&c, failure.AtRestore); v.ID != "state-file-missing" {
		t.Errorf("got %q", v.ID)
	}
}

// TestACauseThatSaysLessIsLeftOut has what Flink reports of a PyFlink job where python is missing.
func TestACauseThatSaysLessIsLeftOut(t *testing.T) {
	chain := failure.Parse("java.io.IOException: Cannot run program \"python\": error=2, No such file or directory\n" +
		"\tat java.base/java.lang.ProcessBuilder.start(ProcessBuilder.java:1143)\n" +
		"Caused by: java.io.IOException: error=2, No such file or directory\n" +
		"\tat java.base/java.lang.ProcessImpl.forkAndExec(Native Method)\n")
	c := failure.Innermost(chain)
	if want := `Cannot run program "python": error=2, No such file or directory`; c.Message != want {
		t.Errorf("the cause is %q, want %q", c.Message, want)
	}
	if v := failure.ClassifyCause(&c, failure.AtRunning); !strings.Contains(v.Sentence, "python.executable") {
		t.Errorf("classified as %+v", v)
	}
}

func TestOnlyAFileThatIsMissingIsMissingForGood(t *testing.T) {
	for inner, want := range map[string]string{
		"java.io.FileNotFoundException":                            "state-file-missing",
		"java.nio.file.NoSuchFileException":                        "state-file-missing",
		"software.amazon.awssdk.core.exception.SdkClientException": "storage-unreachable",
		"org.apache.hadoop.fs.s3a.AWSClientIOException":            "storage-unreachable",
		"java.nio.file.AccessDeniedException":                      "storage-denied",
		"java.net.SocketTimeoutException":                          "connection-refused",
		"org.apache.flink.runtime.execution.CancelTaskException":   "",
		"org.apache.flink.runtime.state.BackendBuildingException":  "",
	} {
		c := flink.Cause{Class: inner, Message: "s3://b/state/1", Top: "org.apache.flink.runtime.state.BackendBuildingException"}
		if v := failure.ClassifyCause(&c, failure.AtRestore); v.ID != want {
			t.Errorf("%s while state is read is %q, want %q", inner, v.ID, want)
		}
	}
}

// TestAFileThatIsNoProgramIsNotBlamedOnItsMain has what preflights of real Flink answered.
func TestAFileThatIsNoProgramIsNotBlamedOnItsMain(t *testing.T) {
	const invocation = "org.apache.flink.client.program.ProgramInvocationException"
	for _, c := range []struct {
		cause flink.Cause
		want  string
	}{
		{flink.Cause{Top: invocation, Class: "java.util.zip.ZipException", Message: "zip END header not found"}, "jar-damaged"},
		{flink.Cause{Class: "java.util.zip.ZipException", Message: "zip file is empty"}, "jar-damaged"},
		{flink.Cause{Class: invocation, Message: "The given program class does not have a main(String[]) method."}, "no-main"},
		{flink.Cause{Top: invocation, Class: "java.util.zip.ZipException", Message: "invalid entry size in the program's own data"}, "main-failed"},
	} {
		if v := failure.ClassifyCause(&c.cause, failure.AtStart); v.ID != c.want || v.Kind != failure.Permanent {
			t.Errorf("%s: %+v, want %s", c.cause.String(), v, c.want)
		}
	}
}

func TestAnUnknownFailureIsTheCallersChoice(t *testing.T) {
	v := failure.Classify(failure.Parse("com.example.Broken: no"), failure.AtRestore)
	if v.Kind != failure.Unknown || v.Or(failure.Permanent) != failure.Permanent || v.Or(failure.Transient) != failure.Transient {
		t.Errorf("got %+v", v)
	}
	if v := failure.ClassifyCause(nil, failure.AtRunning); v != (failure.Verdict{}) {
		t.Errorf("no cause: got %+v", v)
	}
}

// TestWhatASpecAloneCausesIsSaidInItsWords has texts of Flink's sources, the same in 1.20 and 2.3, which name settings that a spec cannot set.
func TestWhatASpecAloneCausesIsSaidInItsWords(t *testing.T) {
	for text, want := range map[string]struct {
		where  failure.Where
		id, in string
	}{
		"java.io.IOException: Insufficient number of network buffers: required 65, but only 40 available. The total number of network buffers is currently set to 1344 of 32768 bytes each.": {
			failure.AtRestore, "network-memory", "spec.taskManager.memory",
		},
		"java.lang.IllegalArgumentException: The minBucketMemorySize is not valid!": {
			failure.AtRunning, "managed-memory", "spec.taskManager.slots",
		},
		"org.apache.flink.runtime.checkpoint.CheckpointException: Blocking output edge exists in running tasks.": {failure.AtTrigger, "batch-job", "spec.upgradeMode"},
		"java.lang.IllegalStateException: Job 5d2746 is not a streaming job.":                                    {failure.AtTrigger, "batch-job", "spec.upgradeMode"},
	} {
		if v := failure.Classify(failure.Parse(text), want.where); v.ID != want.id || v.Kind != failure.Permanent || !strings.Contains(v.Sentence, want.in) {
			t.Errorf("%s: got %+v", text, v)
		}
	}
}

// TestWhatRunsOutOfMemoryIsTold has texts of Flink, Java 11 and 17, and Kubernetes.
func TestWhatRunsOutOfMemoryIsTold(t *testing.T) {
	for text, want := range map[string]string{
		"java.lang.OutOfMemoryError: Java heap space":                                                                           "out-of-heap",
		"java.lang.OutOfMemoryError: GC overhead limit exceeded":                                                                "out-of-heap",
		"java.lang.OutOfMemoryError: Metaspace. The metaspace out-of-memory error has occurred.":                                "out-of-metaspace",
		"java.lang.OutOfMemoryError: Direct buffer memory. The direct out-of-memory error has occurred.":                        "out-of-direct-memory",
		"java.lang.OutOfMemoryError: Cannot reserve 1048576 bytes of direct buffer memory (allocated: 7348224, limit: 8388608)": "out-of-direct-memory",
		"java.lang.OutOfMemoryError: unable to create native thread: possibly out of memory or process/resource limits reached": "out-of-threads",
		"java.lang.OutOfMemoryError: Requested array size exceeds VM limit":                                                     "out-of-memory",
		"exited with code 137 (OOMKilled)":                                                                                      "container-memory",
	} {
		if v := failure.Classify(failure.Parse(text), failure.InLog); v.ID != want || v.Kind != failure.Transient {
			t.Errorf("%s: %+v, want %s", text, v, want)
		}
	}
}

// TestWhatAJobCannotReadIsPermanentOnceItRan: before that the plan tries again, since a topic may be on its way.
func TestWhatAJobCannotReadIsPermanentOnceItRan(t *testing.T) {
	const source = "\n\tat org.apache.flink.connector.file.src.enumerate.NonSplittingRecursiveEnumerator.enumerateSplits(X.java:1)"
	for text, want := range map[string]string{
		"org.apache.kafka.common.errors.UnknownTopicOrPartitionException: This server does not host this topic-partition.":              "service-no-topic",
		"java.io.FileNotFoundException: File /data/in does not exist" + source:                                                          "input-missing",
		"java.io.IOException: Failed to deserialize CSV row 'a;b'.":                                                                     "record-unreadable",
		"org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.JsonParseException: Unrecognized token 'x'":                        "record-unreadable",
		"org.apache.kafka.common.errors.SerializationException: Unknown magic byte!":                                                    "record-unreadable",
		"org.apache.kafka.common.errors.SerializationException: x\n\tat a.B.c(D.java:1)\nCaused by: java.net.ConnectException: refused": "connection-refused",
	} {
		chain := failure.Parse(text)
		if v := failure.Classify(chain, failure.AtRunning); v.ID != want {
			t.Errorf("%s: %+v, want %s", text, v, want)
		}
		if v := failure.Classify(chain, failure.AtRestore); v.Kind == failure.Permanent {
			t.Errorf("%s: before it ran: %+v", text, v)
		}
	}
}

func TestEachRowSaysWhatItMeansAndHasSomethingToMatch(t *testing.T) {
	for _, r := range failure.Rows() {
		if r.ID == "" || r.Kind == failure.Unknown || len(r.Sentence) < 20 || strings.HasSuffix(r.Sentence, ".") {
			t.Errorf("row %+v", r)
		}
		if len(r.Classes) == 0 && len(r.Texts) == 0 {
			t.Errorf("row %s matches everything", r.ID)
		}
	}
}

func TestATableThatItsSystemRefusesIsRefusedAtOnce(t *testing.T) {
	for text, id := range map[string]string{
		"table src, option 'topic': Kafka has no topic inn. Create it, or correct the name": "table-refused",
		"table accounts, option 'url': the database gives no answer at this new address":    "table-silent",
		"two sources of this job, the tables a and b, have the same 'slot.name'":            "source-twice",
		"the classes of mysql-cdc cannot be corrected, so a restore of \"orders\" could":    "source-uncorrected",
		"catalog lake is not opened: Paimon would ignore its options s3.endpoint":           "catalog-refused",
	} {
		cause := failure.Telling(failure.Parse("java.lang.RuntimeException: x\nCaused by: dev.waterwheel.sql.StatementException: spec.sql: line 1, column 1: "+text), failure.AtStart)
		if v := failure.ClassifyCause(&cause, failure.AtStart); v.ID != id || v.Kind != failure.Permanent || v.Outside() {
			t.Errorf("%s: got %+v, want the permanent row %s", text, v, id)
		}
	}
}

func TestAStatementIsNamedByItsPlace(t *testing.T) {
	const stack = `org.apache.flink.client.program.ProgramInvocationException: The main method caused an error: spec.sql: line 2, column 8: %[2]s
	at org.apache.flink.client.program.PackagedProgram.callMainMethod(PackagedProgram.java:372)
Caused by: dev.waterwheel.sql.StatementException: spec.sql: line 2, column 8: %[2]s
	at dev.waterwheel.sql.Statement.guard(Statement.java:87)
Caused by: %[1]s: %[2]s
	at org.apache.flink.table.api.internal.TableEnvironmentImpl.executeSql(TableEnvironmentImpl.java:1)`
	for _, c := range []struct {
		class, text, id string
		kind            failure.Kind
		sentence        string
	}{
		{"org.apache.calcite.sql.validate.SqlValidatorException", "Column 'x' not found in any table", "sql", failure.Permanent, "correct"},
		{"org.apache.flink.table.api.TableException", "Table sink 't' doesn't support consuming update changes", "sql", failure.Permanent, "correct"},
		{
			"org.apache.flink.table.api.ValidationException", "Could not find any factory for identifier 'kafka' that implements 'DynamicTableFactory'",
			"connector-missing", failure.Permanent, "`connectors: [kafka]`",
		},
		{"java.net.ConnectException", "Connection refused", "connection-refused", failure.Transient, "does not answer"},
	} {
		chain := failure.Parse(fmt.Sprintf(stack, c.class, c.text))
		cause := failure.Telling(chain, failure.AtStart)
		if want := "spec.sql: line 2, column 8: " + c.text; cause.String() != want {
			t.Errorf("got %q, want %q", cause.String(), want)
		}
		for how, v := range map[string]failure.Verdict{"all": failure.Classify(chain, failure.AtStart), "the cause": failure.ClassifyCause(&cause, failure.AtStart)} {
			if v.ID != c.id || v.Kind != c.kind || !strings.Contains(v.Sentence, c.sentence) {
				t.Errorf("%s of %s reads as %+v", how, c.class, v)
			}
		}
	}
}
