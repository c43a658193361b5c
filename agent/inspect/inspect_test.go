package inspect

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/secret"
	"github.com/waterwheel-io/waterwheel/internal/joblog"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

func TestOnlyListedPathsReachFlink(t *testing.T) {
	job := "/jobs/" + strings.Repeat("a1", 16)
	vertex := job + "/vertices/" + strings.Repeat("0", 32)
	for asked, want := range map[string]string{
		"/": "/", "/main.a877f62051d76ab2.js?v=1": "/main.a877f62051d76ab2.js", "/assets/vs/editor/editor.main.nls.js": "/assets/vs/editor/editor.main.nls.js",
		"/jobs/overview/": "/jobs/overview", "//jobs/./x/../%6fverview": "/jobs/overview", "/taskmanagers/j1-t1-r1-tm-abc": "/taskmanagers/j1-t1-r1-tm-abc",
		job + "/exceptions?maxExceptions=10&mode=cancel": job + "/exceptions?maxExceptions=10",
		vertex + "/metrics?get=0.a,0.b":                  vertex + "/metrics?get=0.a%2C0.b",

		job + "/yarn-cancel": "", job + "/yarn-stop": "", job + "/config/../yarn-cancel": "", job + "/config%2f..%2fyarn-cancel": "",
		"/v1" + job + "/yarn-cancel": "", job + "/execution-result": "", vertex + "/flamegraph": "", "/jobmanager/thread-dump": "",
		"/taskmanagers/tm-1-1/thread-dump": "", "/taskmanagers/tm%2fthread-dump": "", "/taskmanagers/tm%252fthread-dump": "",
		"/jars": "", "/jars/job.jar/plan": "", "/job.jar": "", "/jobmanager/profiler/a.html": "", "/jobmanager/logs/heap.hprof": "",
		"/assets/../jobmanager/logs/a.js": "", "/config%0a": "", "/config%3f": "", "http://other.test/config": "", "config": "", "": "", "/%zz": "",
	} {
		if k, path, query := allow(asked); path+query != want || (k == refused) != (want == "") {
			t.Errorf("%q goes to Flink as %q, want %q", asked, path+query, want)
		}
	}
	for _, path := range []string{job + "/accumulators", vertex + "/subtasks/accumulators", "/jobmanager/log", "/taskmanagers/tm-1-1/stdout"} {
		if k, _, _ := allow(path); k != records && k != output {
			t.Errorf("%s is given without inspect.logs", path)
		}
	}
}

func TestPagesAreMasked(t *testing.T) {
	for body, want := range map[string]string{
		`[{"key":"s3.secret-key","value":"abc"},{"key":"parallelism","value":"2"}]`: `[{"key":"s3.secret-key","value":"***"},{"key":"parallelism","value":"2"}]`,
		`{"environment":{"DB_PASSWORD":"abc"},"id":9007199254740993}`:               `{"environment":{"DB_PASSWORD":"***"},"id":9007199254740993}`,
		`{"jvm":{"options":["-Ddb.password=Zq7xyz12"]}}`:                            `{"jvm":{"options":["-Ddb.password=***"]}}`,
		`no JSON: password=Zq7xyz12`:                                                `no JSON: password=***`,
	} {
		if got := string(masked([]byte(body), secret.Mask, false)); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
	if got := string(masked([]byte(`{"features":{"web-submit":true},"refresh-interval":500}`), secret.Mask, true)); strings.Contains(got, "true") || !strings.Contains(got, ":3000") {
		t.Errorf("the UI's settings are %s", got)
	}
}

func TestLinesAreMaskedHoweverTheyAreCut(t *testing.T) {
	long := strings.Repeat("x", maxLine)
	text := "password=Zq7xyz12\r\n-----BEGIN RSA PRIVATE " + "KEY-----\nMIIEvQIBADANBgkqhkiG9w0BAQEFAASC\nAbc=\n-----END RSA PRIVATE KEY-----\nDone\n" +
		long + "rest\n\n\x1b[2J\xff\u202eend"
	want := "> password=***\n> ***\n> ***\n> ***\n> -----END RSA PRIVATE KEY-----\n> Done\n> " + long + "…\n> \n> \\x1b[2J\uFFFD\\u202eend\n"
	for _, size := range []int{1, 7, maxLine, len(text)} {
		var got strings.Builder
		w := &lines{prefix: "> ", mask: secret.Mask, emit: func(p []byte) error { _, err := got.Write(p); return err }}
		for part := range slices.Chunk([]byte(text), size) {
			if _, err := w.Write(part); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.Close(); err != nil || got.String() != want {
			t.Errorf("in parts of %d: %v\n%s", size, err, strings.ReplaceAll(got.String(), long, "LONG"))
		}
	}
}

func logOf(uid string, run int32, number int, text string, end *joblog.End) joblog.Log {
	return joblog.Log{
		Run: flink.Run{UID: uid, Term: 1, Run: run}, TaskManager: number, ID: text, End: end,
		Read: func(_ context.Context, _ int, _ bool, w io.Writer) error {
			_, err := io.WriteString(w, text+"\n")
			return err
		},
	}
}

func TestWhichLogsAreChosen(t *testing.T) {
	exit := func(second int64, code int) *joblog.End { return joblog.Exited(time.Unix(second, 0), code) }
	crashed := []joblog.Log{logOf("u", 1, 0, "jm1", exit(3, 143)), logOf("u", 1, 1, "killed", exit(1, 137)), logOf("u", 1, 2, "other", exit(4, 143))}
	stopped := []joblog.Log{logOf("u", 2, 0, "jm2", exit(5, 143)), logOf("u", 2, 1, "tm2", exit(6, 143))}
	running := []joblog.Log{logOf("u", 3, 1, "tm3", nil), logOf("u", 3, 0, "jm3", nil), logOf("u", 4, 0, "trial", nil)}
	for _, c := range []struct {
		all      []joblog.Log
		number   int
		previous bool
		want     string
	}{
		{slices.Concat(crashed, running), joblog.All, false, "jm3 tm3"},
		{slices.Concat(crashed, running), joblog.All, true, "killed"},
		{slices.Concat(crashed, running), 0, true, "jm1"},
		{slices.Concat(crashed, stopped, running), joblog.All, true, "jm2"},
		{slices.Concat(crashed, stopped), joblog.All, false, "jm2 tm2"},
		{append(running, logOf("u", 3, 1, "restarted", exit(7, 1))), 1, false, "tm3"},
		{running, 2, false, ""},
		{running, joblog.All, true, ""},
		{nil, 0, false, ""},
	} {
		logs, _, err := choose(c.all, flink.Run{UID: "u", Term: 1, Run: 3}, c.number, c.previous)
		var got []string
		for _, l := range logs {
			got = append(got, l.ID)
		}
		if strings.Join(got, " ") != c.want || (err != nil) != (c.want == "") {
			t.Errorf("number %d, previous %v: got %v and %v, want %q", c.number, c.previous, got, err, c.want)
		}
	}
}

// vault has one secret for each job, which only a JobManager that answers tells.
type vault struct{ known sync.Map }

func (v *vault) Learn(_ context.Context, uid string, _ flink.Spec, r flink.RunObserved) (told, enough bool) {
	if r.REST.Reachable {
		v.known.Store(uid, true)
	}
	return r.REST.Reachable, r.REST.Reachable
}

func (v *vault) Mask(uid, text string) string {
	if _, ok := v.known.Load(uid); ok {
		return strings.ReplaceAll(text, "of-"+uid, secret.Masked)
	}
	return text
}

func newInspector(logs ...joblog.Log) *Inspector {
	return New(Config{
		Secrets: new(vault), Current: func(uid string) flink.Run { return flink.Run{UID: uid, Term: 1, Run: 1} },
		Logs: func(_ context.Context, uid string) ([]joblog.Log, error) {
			return only(logs, func(l joblog.Log) bool { return l.Run.UID == uid }), nil
		},
	})
}

func (in *Inspector) sees(uid string, answers bool, shared *flink.Sharing) {
	in.Saw(flink.Order{UID: uid, Name: uid}, []flink.RunObserved{{
		Run: flink.Run{UID: uid, Term: 1, Run: 1}, Shared: shared, REST: flink.REST{Reachable: answers, JobsListed: answers},
	}})
}

func (in *Inspector) wants(t *testing.T, uid, want string) {
	t.Helper()
	var got strings.Builder
	call := agentv1.Call_builder{JobUid: uid, Logs: agentv1.LogQuery_builder{TaskManager: joblog.All}.Build()}.Build()
	in.Answer(t.Context(), call, func(part *agentv1.AnswerRequest) error {
		_, err := got.WriteString(part.GetLog().GetNote() + string(part.GetData()) + part.GetFailure().GetText())
		return err
	})
	if !strings.Contains(got.String(), want) {
		t.Errorf("the logs of %s are %q, want %q in them", uid, &got, want)
	}
}

func TestOnlyJobsWithAnOrderAreServed(t *testing.T) {
	in := newInspector(logOf("a", 1, 0, "line", nil))
	in.wants(t, "a", "has not started this job")
	in.sees("a", true, nil)
	in.wants(t, "a", "[jm] line")
	in.Forget("a")
	in.wants(t, "a", "has not started this job")
}

func TestSecretsAreLearnedBeforeAJobManagerCrashes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		in := newInspector(logOf("a", 1, 0, "secret of-a", nil))
		go in.Run(t.Context())
		in.sees("a", false, nil)
		in.wants(t, "a", "job a uses Secrets, which the agent cannot mask")
		in.sees("a", true, nil)
		synctest.Wait()
		in.sees("a", false, nil)
		in.wants(t, "a", "secret ***")
	})
}

func TestASharedLogHasTheSecretsOfNoJob(t *testing.T) {
	in := newInspector(logOf("shared", 1, 0, "of-a and of-b", nil))
	seat := &flink.Sharing{Flink: flink.Run{UID: "shared", Term: 1, Run: 1}}
	in.sees("a", true, seat)
	in.sees("b", true, seat)
	in.wants(t, "a", "other jobs of the tenant write to the same log.[jm] *** and ***")
}

func TestAProcessWithoutALogHidesNoOther(t *testing.T) {
	starting := logOf("a", 1, 0, "", nil)
	starting.Read = func(context.Context, int, bool, io.Writer) error { return errors.New("waiting to start") }
	in := newInspector(starting, logOf("a", 1, 1, "row", nil))
	in.sees("a", true, nil)
	in.wants(t, "a", "[jm] (cannot read the log of JobManager: waiting to start)\n[tm1] row")
}

func TestRecordsOfAJSONLogAreMaskedAsText(t *testing.T) {
	const head, start = `{"timestamp":"T","level":"INFO","logger":"L","thread":"main","message":"`, "T INFO L [main] - "
	frames := strings.Repeat(`\tat a.B.c(D.java:1)\n`, maxLine/10)
	text := head + `using password=\"Zq7xyz12\"\n-----BEGIN RSA PRIVATE ` + `KEY-----\nMIIEvQIBADANBgkqhkiG9w0BAQEFAASC\n-----END RSA PRIVATE KEY-----"}` + "\n" +
		head + `failed","exception":"a.E\n` + frames + `Caused by: a.Root\n"}` + "\n" +
		head + strings.Repeat(`x\n`, maxRecord) + `"}` + "\n" + head + `last"}`
	for _, size := range []int{7, len(text)} {
		var out strings.Builder
		w := &lines{mask: secret.Mask, emit: func(p []byte) error { _, err := out.Write(p); return err }}
		for part := range slices.Chunk([]byte(text), size) {
			if _, err := w.Write(part); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		got := out.String()
		if strings.Contains(got, "Zq7xyz12") || strings.Contains(got, "MIIEvQ") {
			t.Errorf("in parts of %d a secret is left: %.300s", size, got)
		}
		if !strings.Contains(got, "\nCaused by: a.Root\n") || !strings.HasSuffix(got, "…\n"+start+"last\n") {
			t.Errorf("in parts of %d it lacks the cause, or ends with %q", size, got[len(got)-100:])
		}
	}
}
