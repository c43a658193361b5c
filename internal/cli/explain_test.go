package cli

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestExplainDescribesFields(t *testing.T) {
	for path, want := range map[string]string{
		"spec.autoscale.parallelism.max": `FIELD:    spec.autoscale.parallelism.max
TYPE:     integer
VALUES:   1 to 1024

At least min, at most 1024.
`,
		"job.spec.upgradeMode": `FIELD:    spec.upgradeMode
TYPE:     string
DEFAULT:  savepoint
VALUES:   savepoint, last-state, stateless

How a change stops the old run: savepoint (default), last-state (the next run starts from the newest
checkpoint, where that is proven to keep all state) or stateless.
`,
		"job.spec.taskManager": `FIELD:    spec.taskManager
TYPE:     object

Size of each TaskManager.

FIELDS:
  cpu <string, default 0.5>
      Cores of each TaskManager: "0.5", "500m", "2".
  memory <string, default 512Mi>
      Bytes of each TaskManager: "1Gi", "512Mi", "1500M". A job with RocksDB gets 1Gi by default.
  slots <integer, default 1>
      Task slots of one TaskManager, 1 to 64. Default 1.
  disk <string>
      Local disk of one TaskManager, for RocksDB and shuffles, such as 50Gi. Default: the cluster's,
      or up to 10Gi that are not reserved. It has no effect on a host.
`,
	} {
		got := new(fakeHub).do(t.Context(), "", "explain", path)
		if diff := cmp.Diff(want, got.out); diff != "" || got.code != ExitOK {
			t.Errorf("%s: exit %d: %s (-want +got):\n%s", path, got.code, got.err, diff)
		}
	}
	for path, want := range map[string]string{
		"job":                            "KIND:     job\n",
		"JOB.spec":                       "  flinkVersion <string, required>\n",
		"healingRules.rules":             "FIELD:    rules\nTYPE:     list of objects\n",
		"spec.healing.rules[0].set":      "  flinkConfiguration <map of strings>\n",
		`spec.flinkConfiguration["a.b"]`: "FIELD:    spec.flinkConfiguration\n",
		"status.situation":               "TYPE:     string\n",
	} {
		if got := new(fakeHub).do(t.Context(), "", "explain", path); got.code != ExitOK || !strings.Contains(got.out, want) {
			t.Errorf("%s: exit %d: %s%s, want %q", path, got.code, got.out, got.err, want)
		}
	}
}

func TestExplainNamesTheNearestPath(t *testing.T) {
	for path, want := range map[string]string{
		"spec.taskmanager.slots":        `(did you mean "spec.taskManager.slots"?)`,
		"spec.task_manager":             `(did you mean "spec.taskManager"?)`,
		"job.spec.paralelism":           `(did you mean "spec.parallelism"?)`,
		"taskManager.memory":            `(did you mean "spec.taskManager.memory"?)`,
		"flinkVersoin":                  `(did you mean "spec.flinkVersion"?)`,
		"spec.autoscale.zzzzzzzz":       "waterwheel explain job.spec.autoscale lists what exists",
		"spec.healing.rules[0].provenA": `(did you mean "spec.healing.rules.provenAfter"?)`,
	} {
		got := new(fakeHub).do(t.Context(), "", "explain", path)
		if got.code != ExitUsage || !strings.Contains(got.err, want) || got.out != "" {
			t.Errorf("%s: exit %d: %s, want %s", path, got.code, got.err, want)
		}
	}
}
