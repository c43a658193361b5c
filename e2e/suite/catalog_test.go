//go:build e2e && !kind

package suite

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

// paimon is a lake with a lasting catalog. It has no release for Flink 2.3.
const paimon = `org.apache.paimon:paimon-flink-1.20:1.2.0 b9f8762c6e575f6786f1d156a18d51682ffc975c
org.apache.flink:flink-shaded-hadoop-2-uber:2.8.3-10.0 5dd57b5d38965c0f70e3f63d2581755df6c296bb`

func TestSQLChangesALakeOnceAndNeverInACheck(t *testing.T) {
	t.Parallel()
	const tables = `CREATE CATALOG lake WITH ('type' = 'paimon', 'warehouse' = '$(OUT)'); USE CATALOG lake;
CREATE TEMPORARY TABLE tickets (id BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '2');
DROP TABLE IF EXISTS sold;
CREATE TABLE sold (id BIGINT) WITH ('file.format' = 'avro', 'write-only' = 'true');
`
	jars, err := flinkdist.Libraries(t.Context(), flinkdist.Options{Version: "1.20"}, paimon)
	framework.Must(t, err)
	env := host.New(t, bin, "1.20")
	job := sqlJob(env, "lake", tables+"INSERT INTO sold SELECT id FROM tickets;")
	job.Spec.Extra = "  jar: {libraries: [{uri: 'file://" + strings.Join(jars, "'}, {uri: 'file://") + "'}]}"
	files := func(pattern string) []string {
		found, err := filepath.Glob(filepath.Join(env.Path(t, job.Output), "default.db", pattern))
		framework.Must(t, err)
		return found
	}
	env.RunFails(t, "accepts the program", job.Manifest(), "diff", "--check", "-f", "-", timeout) // a difference is exit code 1
	if tables := files("*"); len(tables) > 0 {
		t.Fatalf("the check of a new job created %v", tables)
	}
	job.Start(t)
	framework.Eventually(t, "a commit", func(context.Context) error {
		return framework.Unless(len(files("sold/snapshot/snapshot-*")) > 0, nil, "there is none")
	})
	written := files("sold/manifest/manifest-list-*")[0]
	intact := func(schemas int) {
		t.Helper()
		if !slices.Contains(files("sold/manifest/*"), written) || len(files("*/schema/schema-*")) != schemas {
			t.Fatalf("want %s and %d schemas, the lake has %v", written, schemas, files("*/*/*"))
		}
	}

	job.Spec.SQL += "\nALTER TABLE sold RENAME TO all_sold;"
	checkEdit(t, env, job, "would run before the INSERT in line 5")
	job.Spec.SQL = strings.Replace(tables, "IF EXISTS sold", "lake.`default`.sold", 1) + "ALTER TABLE sold ADD seat INT;\nINSERT INTO sold SELECT id, 0 FROM tickets;"
	checkEdit(t, env, job, "line 3: ran at an earlier start", "line 5: changes a lasting catalog", "exit status 1")
	intact(1)

	job.Spec.Rescale()
	job.Upgrade(t)
	job.WaitCheckpoint(t)
	env.Run(t, "move", job.Name, "--to", env.Clusters[1], timeout)
	job.Spec.Cluster = env.Clusters[1]
	job.WaitNewRun(t)
	env.Run(t, "restart", job.Name, "--empty")
	job.WaitNewRun(t)
	job.WaitCheckpoint(t)
	job.Spec.Rescale()
	job.Upgrade(t)
	job.WaitCheckpoint(t)
	intact(2)
}

func TestSQLTableFromAQueryInALakeIsCreatedOnce(t *testing.T) {
	t.Parallel()
	env := host.New(t, bin, "1.20")
	job := sqlJob(env, "lake", `CREATE CATALOG lake WITH ('type' = 'paimon', 'warehouse' = '$(OUT)'); USE CATALOG lake;
CREATE TEMPORARY TABLE tickets (id BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '2');
CREATE OR REPLACE TABLE sold WITH ('file.format' = 'avro', 'write-only' = 'true') AS SELECT id FROM tickets;`)
	job.Spec.Extra = "  connectors: [paimon]"
	files := func(pattern string) []string {
		found, err := filepath.Glob(filepath.Join(env.Path(t, job.Output), "default.db", pattern))
		framework.Must(t, err)
		return found
	}
	job.Start(t)
	framework.Eventually(t, "a commit", func(context.Context) error {
		return framework.Unless(len(files("sold/snapshot/snapshot-*")) > 0, nil, "there is none")
	})
	written, first := files("sold/manifest/manifest-list-*")[0], job.Spec.SQL

	job.Spec.SQL = strings.Replace(first, "SELECT id", "SELECT id AS seat", 1)
	checkEdit(t, env, job, "exists with the columns [id], but the query has [seat]")
	job.Spec.SQL = strings.Replace(first, "FROM tickets;", "FROM tickets WHERE id > 0;\nCREATE TABLE more_sold WITH ('file.format' = 'avro') AS SELECT id FROM tickets;", 1)
	checkEdit(t, env, job, "line 4: changes a lasting catalog", "INSERT INTO sold: keeps its state")
	if len(files("*")) != 1 {
		t.Fatalf("after the check the lake has %v", files("*"))
	}
	job.Upgrade(t)
	job.WaitCheckpoint(t)
	if !slices.Contains(files("sold/manifest/*"), written) || len(files("*")) != 2 {
		t.Fatalf("want %s and two tables, the lake has %v", written, files("*/*/*"))
	}
}
