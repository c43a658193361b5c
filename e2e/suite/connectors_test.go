//go:build e2e && !kind

package suite

import (
	"context"
	"crypto/sha1"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

// repository returns a directory with the jars of some connectors.
func repository(t *testing.T, names ...string) string {
	t.Helper()
	root, err := flinkdist.Repository(t.Context(), append(connector.Jars(names, flinkVersion, false), connector.Jars(names, flinkVersion, true)...))
	framework.Must(t, err)
	return root
}

// useMirror names the mirror of both clusters, and returns the directory of the environment.
func useMirror(t *testing.T, env *framework.Env, url string) string {
	t.Helper()
	dir := filepath.Dir(env.Client.Config)
	env.Run(t, "dev", "up", "--dir", dir, "--maven-mirror", url)
	return dir
}

func glob(t *testing.T, parts ...string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(parts...))
	framework.Must(t, err)
	return files
}

// Each connector loads alone and beside all others, for SQL and for a jar.
func TestConnectorsLoad(t *testing.T) {
	t.Parallel()
	var lines, allNames, allProvided []string
	add := func(names, provided []string) {
		root := repository(t, names...)
		for _, compiled := range []bool{false, true} {
			var paths []string
			for _, jar := range connector.Jars(names, flinkVersion, compiled) {
				paths = append(paths, filepath.Join(root, jar.Path()))
			}
			lines = append(lines, strings.Join(paths, ":")+"|"+strings.Join(provided, " "))
		}
	}
	for _, c := range connector.All() {
		if slices.Contains(c.Versions(), flinkVersion) {
			add([]string{c.Name}, slices.Concat(c.Factories, c.Classes))
			allNames, allProvided = append(allNames, c.Name), slices.Concat(allProvided, c.Factories, c.Classes)
		}
	}
	add(allNames, allProvided)
	jdk, err := flinkdist.FindJDK(t.Context(), flinkdist.Compiler, nil)
	framework.Must(t, err)
	java := exec.CommandContext(t.Context(), jdk.Java, "-XX:TieredStopAtLevel=1", "-cp", filepath.Join(flinkLib, "*"), "testdata/Load.java")
	java.Stdin = strings.NewReader(strings.Join(slices.Compact(lines), "\n"))
	if out, err := java.CombinedOutput(); err != nil {
		t.Fatalf("%v:\n%s", err, out)
	}
}

// The jobs share a Flink, so their TaskManagers get the jars from the JobManager, as in Kubernetes.
func TestConnectorsWriteAndReadFormats(t *testing.T) {
	env := setup(t)
	names := []string{"avro", "iceberg", "orc", "parquet"}
	useMirror(t, env, "file://"+repository(t, names...))
	var tables, writes, reads []string
	for _, name := range append([]string{"csv"}, names...) {
		options := fmt.Sprintf("'connector' = 'filesystem', 'format' = '%[1]s', 'path' = '$(OUT)/%[1]s'", name)
		if name == "iceberg" {
			options = "'connector' = 'iceberg', 'catalog-name' = 'lake', 'catalog-type' = 'hadoop', 'warehouse' = '$(OUT)/lake'"
		}
		tables = append(tables, fmt.Sprintf("CREATE TABLE in_%s (name STRING) WITH (%s);", name, options))
		writes = append(writes, fmt.Sprintf("INSERT INTO in_%[1]s VALUES ('%[1]s');", name))
		reads = append(reads, "SELECT name FROM in_"+name)
	}
	job := sqlJob(env, "formats", strings.Join(slices.Concat(tables, writes[1:]), "\n"))
	job.Spec.UpgradeMode, job.Spec.Extra = "stateless", "  shareWith: lake\n  flinkConfiguration: {execution.runtime-mode: BATCH}\n"
	job.Apply(t)
	job.WaitWhy(t, "`connectors: [avro]`")

	job.Spec.Extra += "  connectors: [" + strings.Join(names, ", ") + "]"
	job.Apply(t)
	job.WaitStopped(t, "Finished")
	job.Spec.SQL = strings.Join(tables, "\n") + "INSERT INTO in_csv " + strings.Join(reads[1:], " UNION ALL ")
	job.Apply(t)
	env.Run(t, "restart", job.Name)
	framework.Eventually(t, "a row from each format", func(context.Context) error {
		var got []string
		for _, file := range glob(t, env.Path(t, job.Output), "csv", "part-*") {
			text, err := os.ReadFile(file)
			framework.Must(t, err)
			got = append(got, strings.Fields(string(text))...)
		}
		slices.Sort(got)
		return framework.Unless(slices.Equal(got, names), nil, "got %q", got)
	})
}

// The job has the default memory, and its login names the plain class.
func TestKafkaAndThreeMoreConnectorsInOneJob(t *testing.T) {
	env := setup(t)
	useMirror(t, env, "file://"+repository(t, "kafka", "jdbc", "postgres-cdc", "paimon"))
	db, broker := postgres.Start(t), startKafka(t, env, kafka.Options{Topics: []string{"changes"}, Login: true})
	db.Run(t, `CREATE TABLE src (id BIGINT PRIMARY KEY); ALTER TABLE src REPLICA IDENTITY FULL;
CREATE TABLE dst (id BIGINT PRIMARY KEY); INSERT INTO src VALUES (1)`)
	job := env.NewJob("four")
	job.Spec.Sizing, job.Spec.Extra = "  checkpointing: {interval: 3s}", "  connectors: [kafka, jdbc, postgres-cdc, paimon]"
	job.Spec.SQL = strings.NewReplacer(
		"COLUMNS", "(id BIGINT, PRIMARY KEY (id) NOT ENFORCED)", "HOST", db.Host, "PORT", db.Port, "DATABASE", postgres.Database, "OUT", job.Output,
		"LOGIN", fmt.Sprintf("'username' = '%s', 'password' = '$(%s)'", postgres.User, postgres.PasswordVariable),
		"BROKER", strings.ReplaceAll(broker.Connection(), "org.apache.flink.kafka.shaded.", ""),
	).Replace(`CREATE TABLE src COLUMNS WITH ('connector' = 'postgres-cdc', 'hostname' = 'HOST', 'port' = 'PORT', LOGIN,
  'database-name' = 'DATABASE', 'schema-name' = 'public', 'table-name' = 'src', 'slot.name' = 'four', 'decoding.plugin.name' = 'pgoutput');
CREATE TABLE changes COLUMNS WITH ('connector' = 'upsert-kafka', 'topic' = 'changes', 'key.format' = 'json', 'value.format' = 'json',
  'properties.compression.type' = 'zstd', BROKER);
CREATE TABLE dst COLUMNS WITH ('connector' = 'jdbc', 'url' = 'jdbc:postgresql://HOST:PORT/DATABASE', 'table-name' = 'dst', LOGIN);
CREATE CATALOG lake WITH ('type' = 'paimon', 'warehouse' = 'OUT');
create database if not exists lake.db;
CREATE TABLE IF NOT EXISTS lake.db.ids COLUMNS WITH ('bucket' = '1');
EXECUTE STATEMENT SET BEGIN
INSERT INTO changes SELECT * FROM src;
INSERT INTO dst SELECT * FROM changes;
INSERT INTO lake.db.ids SELECT * FROM changes;
END;`)
	job.Start(t)
	db.Run(t, "INSERT INTO src VALUES (2)")
	framework.Eventually(t, "the rows in PostgreSQL, and a commit in Paimon", func(context.Context) error {
		sum, commits := strings.TrimSpace(db.Run(t, "SELECT sum(id) FROM dst")), glob(t, env.Path(t, job.Output), "db.db/ids/snapshot/snapshot-*")
		return framework.Unless(sum == "3" && len(commits) > 0, nil, "the sum is %q, with %d commits", sum, len(commits))
	})
	job.Delete(t, "cancel")
}

func TestConnectorsAndJarsOutliveTheirMirror(t *testing.T) {
	content, sum := ledgerJar(t)
	others := http.FileServer(http.Dir(repository(t, "avro")))
	const path = "org/example/ledger/1.0/ledger-1.0.jar"
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch user, password, _ := r.BasicAuth(); {
		case user != "ci" || password != "p@ss/w:rd":
			w.WriteHeader(http.StatusUnauthorized)
		case r.URL.Path == "/"+path:
			w.Write(content)
		case r.URL.Path == "/"+path+".sha1":
			fmt.Fprintf(w, "%x  ledger-1.0.jar\n", sha1.Sum(content))
		default:
			others.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)
	t.Setenv(connector.EnvUsername, "ci")
	t.Setenv(connector.EnvPassword, "p@ss/w:rd")
	env := host.New(t, bin, flinkVersion)
	dir := useMirror(t, env, server.URL+"/")
	job := env.NewJob("maven")
	job.Spec.Jar, job.Spec.Extra = "org.example:ledger:1.0", "  connectors: [avro]"
	job.Start(t)
	kept := glob(t, dir, "state/*/*/jars")[0]

	job.Spec.Jar = "org.example:ledger:1.1"
	job.Apply(t)
	waitRefused(t, job, "ledger-1.1.jar: the server answered 404")

	// The job keeps the jars that an agent with another table chose. Its own jar is in the cache of the host alone.
	lock := fmt.Appendf(nil, `[{"uri": "org.example:ledger:1.0", "sha256": %q, "maven": %q}]`, sum, path)
	framework.Must(t, os.WriteFile(glob(t, kept, "locks/*")[0], lock, 0o600))
	framework.Must(t, os.Rename(glob(t, kept, "maven-*")[0], filepath.Join(kept, "connectors", sum+".jar")))
	server.Close()
	job.Spec.Jar = "org.example:ledger:1.0"
	job.Spec.Rescale()
	job.Upgrade(t)

	env.Run(t, "move", job.Name, "--to", env.Clusters[1], timeout)
	waitMoved(t, job, env.Clusters[1])
	job.CheckLedger(t)
	if cached := glob(t, dir, "agents", env.Clusters[1], "jars/*"); len(cached) != 2 || filepath.Base(cached[0]) != sum+".jar" {
		t.Errorf("the other cluster got %q, want the recorded connector and the program", cached)
	}
}
