//go:build e2e

package suite

import (
	"strings"
	"testing"
)

// The agent does not see a scheme that a variable holds, so no run gets the plugin for it.
func TestSQLEditThatLacksAPluginStopsNothing(t *testing.T) {
	env := setup(t)
	job := env.NewJob("files")
	job.Spec.Extra = "  env: [{name: SCHEME, value: gs}]"
	job.Spec.SQL = `CREATE TABLE digits (digit INT) WITH ('connector' = 'datagen', 'rows-per-second' = '5');
CREATE TABLE files (digit INT) WITH ('connector' = 'filesystem', 'format' = 'csv', 'path' = '` + job.Output + `');
INSERT INTO files SELECT digit FROM digits;`
	before := job.Start(t).Flink(t)

	job.Spec.SQL = strings.Replace(job.Spec.SQL, job.Output, "$(SCHEME)://out/digits", 1)
	env.RunFails(t, "without the plugin flink-gs-fs-hadoop", job.Manifest(), "apply", "-f", "-", "--wait", timeout)

	if why := env.Run(t, "why", job.Name); strings.Contains(why, "spec.sql") || !strings.Contains(why, "ENABLE_BUILT_IN_PLUGINS") {
		t.Errorf("want advice for the plugin, and no blame on the SQL:\n%s", why)
	}
	job.CheckUndisturbed(t, before, 0)
}
