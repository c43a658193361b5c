package convert_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/internal/convert"
)

func TestOnlyTheSavepointOfTheStopIsStartedFrom(t *testing.T) {
	const path = "upgradeSavepointPath: 's3://b/sp'"
	recorded := func(state, mode string) string {
		return fmt.Sprintf(`{"spec":{"job":{"state":%q,"upgradeMode":%q}}}`, state, mode)
	}
	saved := recorded("suspended", "savepoint")
	for name, c := range map[string]struct{ mode, recorded, status, todo string }{
		"savepoint":               {"savepoint", saved, "state: FINISHED, " + path, ""},
		"last-state that saved":   {"last-state", saved, path, ""},
		"an early operator":       {"savepoint", `{"job":{"state":"suspended","upgradeMode":"savepoint"}}`, "savepointInfo: {lastSavepoint: {location: 's3://b/sp'}}", ""},
		"last-state":              {"last-state", recorded("suspended", "last-state"), path, "in mode last-state"},
		"fell back to last-state": {"savepoint", recorded("suspended", "last-state"), path, "in mode last-state"},
		"not stopped yet":         {"savepoint", recorded("running", "savepoint"), path, "records no stop"},
		"no record":               {"last-state", "", path, "records no stop"},
		"still runs":              {"savepoint", saved, "state: RUNNING, " + path, "is RUNNING"},
		"the placeholder":         {"savepoint", saved, "upgradeSavepointPath: KUBERNETES_OPERATOR_LAST_STATE", "names no savepoint"},
		"no path":                 {"savepoint", saved, "state: FINISHED", "names no savepoint"},
		"a periodic savepoint":    {"savepoint", saved, "savepointInfo: {lastSavepoint: {location: 's3://b/sp', triggerType: PERIODIC}}", "while the job ran"},
	} {
		j := converted(t, "f", head+fmt.Sprintf(`spec:
  flinkVersion: v1_20
  job: {jarURI: 'local:///a.jar', state: suspended, upgradeMode: %s, initialSavepointPath: 's3://b/first'}
status: {reconciliationStatus: {lastReconciledSpec: '%s'}, jobStatus: {%s}}
`, c.mode, c.recorded, c.status)).Jobs[0]
		from := read(t, j).Spec.StartFrom.Snapshot
		warned := slices.ContainsFunc(j.Notes, func(n convert.Note) bool { return n.To && strings.Contains(n.Text, c.todo) })
		if c.todo == "" && from != "s3://b/sp" || c.todo != "" && (from != "" || !warned) {
			t.Errorf("%s: starts from %q; want the TODO %q\n%s", name, from, c.todo, j.YAML())
		}
	}
}
