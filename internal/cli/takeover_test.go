package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"connectrpc.com/connect/v2"

	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// operated puts a kubectl first in PATH that knows one FlinkDeployment, whose operator obeys at once. It gives the file with the
// changes that were asked for.
func operated(t *testing.T) (changes string) {
	t.Helper()
	dir := t.TempDir()
	object := func(state, lifecycle, job, savepoint string) string {
		return `{"apiVersion": "flink.apache.org/v1beta1", "kind": "FlinkDeployment", "metadata": {"name": "clicks"}, "spec": {
 "flinkVersion": "v1_20", "image": "flink:1.20", "taskManager": {"resource": {"cpu": 1, "memory": "2g"}},
 "jobManager": {"resource": {"cpu": 1, "memory": "2g"}},
 "job": {"jarURI": "local:///opt/flink/usrlib/clicks.jar", "entryClass": "com.example.Clicks", "initialSavepointPath": "s3://state/first",
 "parallelism": 2, "upgradeMode": "savepoint", "state": "` + state + `"}},
 "status": {"lifecycleState": "` + lifecycle + `", "jobStatus": {"state": "` + job + `", "upgradeSavepointPath": "` + savepoint + `"},
 "reconciliationStatus": {"lastReconciledSpec": "{\"spec\":{\"job\":{\"state\":\"` + state + `\",\"upgradeMode\":\"savepoint\"}}}"}}}`
	}
	files := map[string]string{
		"running": object("running", "STABLE", "RUNNING", "s3://state/savepoint-0"), "suspended": object("suspended", "SUSPENDED", "FINISHED", "s3://state/savepoint-1"),
		"kubectl": `#!/bin/sh
cd "$(dirname "$0")"
case "$*" in
*"patch "*suspended*) echo stop >> changes; cp suspended now ;;
*"patch "*running*) echo start >> changes; cp running now ;;
*"get "*" clicks "*) cat now ;;
*) echo "Error from server (NotFound): no such FlinkDeployment" >&2; exit 1 ;;
esac
`,
	}
	files["now"] = files["running"]
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	return filepath.Join(dir, "changes")
}

func changed(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil && !os.IsNotExist(err) {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(string(b)), " ")
}

func TestAJobOfTheOperatorIsTakenOverOnlyWhenAskedTo(t *testing.T) {
	changes := operated(t)
	f := &fakeHub{}
	got := f.do(t.Context(), "", "import", "clicks", "-n", "streams", "--cluster", "eu-1")
	if got.code != ExitUsage || !strings.Contains(got.out, "kubectl --namespace streams patch") || !strings.Contains(got.err, "nothing was done: add --stop-the-old-job") {
		t.Errorf("exit %d\n%s%s", got.code, got.out, got.err)
	}
	if did := changed(t, changes); did != "" || len(f.applied) != 0 {
		t.Errorf("the plan alone changed something: %q, %v", did, f.applied)
	}
	f.ready, f.verdict = true, passed
	got = f.do(t.Context(), "", "import", "clicks", "-n", "streams", "--cluster", "eu-1", "--stop-the-old-job")
	if got.code != ExitOK || !strings.Contains(got.out, "job/clicks is up to date. FlinkDeployment clicks stays suspended") {
		t.Errorf("exit %d\n%s%s", got.code, got.out, got.err)
	}
	if did := changed(t, changes); did != "stop" {
		t.Errorf("the operator was told %q, want one stop", did)
	}
	if len(f.applied) != 2 || len(f.tried) != 1 {
		t.Fatalf("the new job was applied %d times and checked %d times, want it to wait, to be checked, and to start", len(f.applied), len(f.tried))
	}
	waits, tried := f.applied[0].GetSpec(), f.tried[0].GetSpec()
	if waits.GetState() != flink.StateSuspended || tried.GetState() != flink.StateRunning || tried.GetStartFrom().GetSnapshot() != "s3://state/savepoint-0" {
		t.Errorf("before the old job was stopped, the new one was %v, and checked as %v", waits, tried)
	}
	if s := f.applied[1].GetSpec(); s.GetStartFrom().GetSnapshot() != "s3://state/savepoint-1" || s.GetState() != flink.StateRunning || s.GetCluster() != "eu-1" {
		t.Errorf("the new job is %v", s)
	}
}

func TestTheOldJobRunsAgainIfTheNewOneCannot(t *testing.T) {
	changes := operated(t)
	applied := 0
	f := &fakeHub{ready: true, forgets: true, verdict: passed, fail: func(call string) error {
		if call == "ApplyJob" {
			applied++
		}
		if call == "ApplyJob" && applied > 1 { // the first one only waits, to be checked
			return connect.NewError(connect.CodeResourceExhausted, "no disk space")
		}
		return nil
	}}
	got := f.do(t.Context(), "", "import", "clicks", "--cluster", "eu-1", "--stop-the-old-job")
	if got.code != ExitError || !strings.Contains(got.err, "no disk space") || !strings.Contains(got.err, "the operator runs the old job again") {
		t.Errorf("exit %d\n%s%s", got.code, got.out, got.err)
	}
	if did := changed(t, changes); did != "stop start" {
		t.Errorf("the operator was told %q, want a stop and a start", did)
	}
	if err := os.Rename(filepath.Join(filepath.Dir(changes), "suspended"), filepath.Join(filepath.Dir(changes), "now")); err != nil {
		t.Fatal(err)
	}
	got = f.do(t.Context(), "", "import", "clicks", "--cluster", "eu-1", "--stop-the-old-job")
	if did := changed(t, changes); did != "stop start" || !strings.Contains(got.err, "FlinkDeployment clicks stays suspended, as it was") {
		t.Errorf("a job that was suspended before: %s; the operator was told %q", got.err, did)
	}
}

func TestTheOldJobRunsOnIfTheNewOneDoesNotPassItsCheck(t *testing.T) {
	changes := operated(t)
	f := &fakeHub{ready: true, forgets: true, verdict: "The jar has no class com.example.Clicks"}
	got := f.do(t.Context(), "", "import", "clicks", "--cluster", "eu-1", "--stop-the-old-job")
	if got.code != ExitError || !strings.Contains(got.err, f.verdict) || !strings.Contains(got.err, "the old job runs on") {
		t.Errorf("exit %d\n%s%s", got.code, got.out, got.err)
	}
	if did := changed(t, changes); did != "" || len(f.jobs) != 0 {
		t.Errorf("the operator was told %q, and %d new jobs are left", did, len(f.jobs))
	}
	if got := f.do(t.Context(), "", "import", "clicks", "--cluster", "eu-1", "--stop-the-old-job", "--check=false"); got.code != ExitOK || changed(t, changes) != "stop" {
		t.Errorf("without a check: exit %d\n%s%s", got.code, got.out, got.err)
	}
}

func TestNothingIsStoppedForAJobThatTheHubRefuses(t *testing.T) {
	changes := operated(t)
	for name, c := range map[string]struct {
		hub  *fakeHub
		args []string
		want string
	}{
		"refused":       {&fakeHub{fail: func(string) error { return connect.NewError(connect.CodeInvalidArgument, "no such cluster") }}, []string{"import", "clicks", "--cluster", "eu-9"}, "no such cluster"},
		"the name":      {&fakeHub{jobs: []*flinkv1.Job{runningJob()}}, []string{"import", "clicks", "--cluster", "eu-1"}, "job/clicks exists already"},
		"no deployment": {&fakeHub{}, []string{"import", "orders", "--cluster", "eu-1"}, "no such FlinkDeployment"},
		"no cluster":    {&fakeHub{}, []string{"import", "clicks"}, "--cluster is required"},
	} {
		got := c.hub.do(t.Context(), "", append(c.args, "--stop-the-old-job")...)
		if did := changed(t, changes); got.code == ExitOK || !strings.Contains(got.err, c.want) || did != "" {
			t.Errorf("%s: exit %d, %s; the operator was told %q", name, got.code, got.err, did)
		}
	}
}

func TestImportStartsOnlyFromTheSavepointOfTheStop(t *testing.T) {
	const saved, lastState, placeholder = `\"savepoint\"`, `\"last-state\"`, "KUBERNETES_OPERATOR_LAST_STATE"
	for name, c := range map[string]struct {
		from, to, old, edited string // the file to is the file from, with one text replaced
		told, says            string
		jobs                  int
	}{
		"suspended in last-state":  {"suspended", "now", saved, lastState, "", "in mode last-state", 0},
		"about to run again":       {"suspended", "now", `"state": "suspended"`, `"state": "running"`, "", "is not suspended", 0},
		"restarting":               {"running", "now", "RUNNING", "RESTARTING", "", "its job is RESTARTING", 0},
		"the stop falls back":      {"suspended", "suspended", saved, lastState, "stop start", "in mode last-state", 0},
		"the stop keeps the path":  {"suspended", "suspended", "savepoint-1", "savepoint-0", "stop start", "is from before", 0},
		"a placeholder afterwards": {"suspended", "suspended", "s3://state/savepoint-1", placeholder, "stop start", "names no savepoint", 0},
		"a placeholder before":     {"running", "now", "s3://state/savepoint-0", placeholder, "stop", "only the program is checked", 1},
	} {
		t.Run(name, func(t *testing.T) {
			changes := operated(t)
			dir := filepath.Dir(changes)
			text := strings.Replace(changed(t, filepath.Join(dir, c.from)), c.old, c.edited, 1)
			if err := os.WriteFile(filepath.Join(dir, c.to), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			f := &fakeHub{ready: true, forgets: true, verdict: passed}
			got := f.do(t.Context(), "", "import", "clicks", "--cluster", "eu-1", "--stop-the-old-job")
			if did := changed(t, changes); did != c.told || len(f.jobs) != c.jobs || (got.code == ExitOK) != (c.jobs > 0) || !strings.Contains(got.out+got.err, c.says) {
				t.Errorf("exit %d, %d jobs, the operator was told %q\n%s%s", got.code, len(f.jobs), did, got.out, got.err)
			}
		})
	}
}
