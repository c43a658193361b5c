//go:build e2e && !kind

package suite

import (
	"archive/zip"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/internal/example/compile"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

// artifacts returns the files of some Maven coordinates.
func artifacts(t *testing.T, coordinates ...string) []string {
	t.Helper()
	var jars []connector.Jar
	for _, text := range coordinates {
		c, err := connector.Parse(text)
		framework.Must(t, err)
		jars = append(jars, connector.Jar{Coordinates: c})
	}
	root, err := flinkdist.Repository(t.Context(), jars)
	framework.Must(t, err)
	var files []string
	for _, jar := range jars {
		files = append(files, filepath.Join(root, jar.Path()))
	}
	return files
}

// compiledProgram returns a jar with the classes of a directory in testdata/programs.
func compiledProgram(t *testing.T, name string, libraries ...string) string {
	t.Helper()
	program := compile.Program{Name: name, Sources: os.DirFS(filepath.Join("testdata", "programs", name)), Libraries: libraries}
	jar, err := compile.Jar(t.Context(), program, compile.Options{FlinkLib: flinkLib})
	framework.Must(t, err)
	return jar
}

// packing is the content of a jar, by the names of its entries.
type packing map[string][]byte

// add adds the entries of some jars below a directory, without their manifests.
func (p packing) add(t *testing.T, below string, jars ...string) packing {
	t.Helper()
	for _, jar := range jars {
		archive, err := zip.OpenReader(jar)
		framework.Must(t, err)
		for _, f := range archive.File {
			if !f.FileInfo().IsDir() && f.Name != "META-INF/MANIFEST.MF" {
				p[below+f.Name], err = fs.ReadFile(archive, f.Name)
				framework.Must(t, err)
			}
		}
		framework.Must(t, archive.Close())
	}
	return p
}

// install writes the jar into the usrlib of an environment, and returns its address.
func (p packing) install(t *testing.T, env *framework.Env, name string) string {
	t.Helper()
	file, err := os.Create(filepath.Join(filepath.Dir(env.Path(t, env.Defaults.Jar)), name))
	framework.Must(t, err)
	archive := zip.NewWriter(file)
	for entry, content := range p {
		w, err := archive.CreateHeader(&zip.FileHeader{Name: entry})
		framework.Must(t, err)
		_, err = w.Write(content)
		framework.Must(t, err)
	}
	framework.Must(t, archive.Close())
	framework.Must(t, file.Close())
	return "local:///opt/flink/usrlib/" + name
}

// writingJob returns a job whose program takes the path of its output as its argument.
func writingJob(t *testing.T, env *framework.Env, jar, class, extra string) *framework.Job {
	t.Helper()
	job := sqlJob(env, "packed", "")
	job.Spec.Jar, job.Spec.Class, job.Spec.Extra = jar, class, extra
	job.Spec.Args = []string{env.Path(t, job.Output)}
	return job
}

// checkWrites runs such a job to its end.
func checkWrites(t *testing.T, env *framework.Env, job *framework.Job, want string) {
	t.Helper()
	job.Apply(t)
	job.WaitStopped(t, "Finished")
	if got, err := os.ReadFile(env.Path(t, job.Output)); string(got) != want {
		t.Fatalf("%s wrote %q, want %q: %v", job.Name, got, want, err)
	}
}

const sharing = "  shareWith: packed\n"

func TestProgramOfSpringBoot(t *testing.T) {
	env := setup(t)
	const boot = "org.springframework.boot:spring-boot"
	coordinates := []string{
		boot + ":3.5.16", boot + "-autoconfigure:3.5.16", "ch.qos.logback:logback-classic:1.5.18", "ch.qos.logback:logback-core:1.5.18",
	}
	for _, part := range []string{"aop", "beans", "context", "core", "expression", "jcl"} {
		coordinates = append(coordinates, "org.springframework:spring-"+part+":6.2.11")
	}
	libraries := artifacts(t, coordinates...)
	content := packing{
		"META-INF/MANIFEST.MF":                    []byte("Main-Class: org.springframework.boot.loader.launch.JarLauncher\nStart-Class: shop.Booted\n"),
		"BOOT-INF/classes/application.properties": []byte("shop.name=booted"),
		"BOOT-INF/classes/shop/":                  nil,
	}.add(t, "", artifacts(t, boot+"-loader:3.5.16")...).add(t, "BOOT-INF/classes/", compiledProgram(t, "booted", libraries...))
	for _, library := range libraries {
		var err error
		content["BOOT-INF/lib/"+filepath.Base(library)], err = os.ReadFile(library)
		framework.Must(t, err)
	}
	jar := content.install(t, env, "booted.jar")
	checkWrites(t, env, writingJob(t, env, jar, `""`, ""), "Booted")
	checkWrites(t, env, writingJob(t, env, jar, "shop.Booted", sharing), "Booted")
}

func TestProgramOfANewerScalaRunsAsAdvised(t *testing.T) {
	env := setup(t)
	scala := artifacts(t, "org.scala-lang:scala-library:2.13.16")[0]
	// Flink's lib has another Scala, which the compiler must not see.
	lib := t.TempDir()
	dist := glob(t, flinkLib, "flink-dist*")[0]
	framework.Must(t, os.Symlink(dist, filepath.Join(lib, filepath.Base(dist))))
	program := compile.Program{Name: "newscala", Sources: os.DirFS("testdata/programs/newscala"), Libraries: []string{scala}}
	classes, err := compile.Jar(t.Context(), program, compile.Options{FlinkLib: lib})
	framework.Must(t, err)

	job := writingJob(t, env, packing{}.add(t, "", scala, classes).install(t, env, "scala.jar"), "NewScala", sharing)
	job.Apply(t)
	job.WaitStopped(t, "Failed")
	why := env.Run(t, "why", job.Name)
	advice := regexp.MustCompile("`(classloader[^`]+)`").FindStringSubmatch(why)
	if advice == nil {
		t.Fatalf("why names no option: %s", why)
	}
	job.Spec.Extra += "  flinkConfiguration:\n    " + advice[1]
	checkWrites(t, env, job, "4")
}

func TestProgramWithThePlannerRunsAndLeavesSQLAlone(t *testing.T) {
	env := setup(t)
	planner := artifacts(t, "org.apache.flink:flink-table-planner_2.12:1.20.4")[0]
	jar := packing{}.add(t, "", planner, compiledProgram(t, "tables")).install(t, env, "fat.jar")
	checkWrites(t, env, writingJob(t, env, jar, "Tables", ""), "PLANNED")

	job := sqlJob(env, "beside", copyOf("ids", "'connector' = 'datagen', 'fields.id.kind' = 'sequence', 'fields.id.start' = '1', 'fields.id.end' = '3'"))
	job.Spec.Extra = sharing
	job.Apply(t)
	job.WaitStopped(t, "Finished")
	if got := copied(t, env, job, "ids"); !slices.Equal(got, []int{1, 2, 3}) {
		t.Errorf("the SQL job wrote %v", got)
	}
}

func TestConnectorsPipelineGetsItsPasswordFromAVariable(t *testing.T) {
	env := setup(t)
	dir := useMirror(t, env, "file://"+repository(t, "jdbc"))
	db, jar := postgres.Start(t), "file://"+compiledProgram(t, "pipeline")
	pipeline := func(variable, extra string) *framework.Job {
		job := writingJob(t, env, jar, "org.apache.flink.cdc.cli.CliFrontend", "")
		text := fmt.Sprintf("source:\n  url: jdbc:postgresql://%s:%s/%s\n  username: %s\n  password: $(%s)\nsink:\n  path: %s\n",
			db.Host, db.Port, postgres.Database, postgres.User, variable, job.Spec.Args[0])
		job.Spec.Args = []string{"--use-mini-cluster", "$(WATERWHEEL_FILES)/sync.yaml"}
		job.Spec.Extra = fmt.Sprintf("%s  connectors: [jdbc]\n  files: [{path: sync.yaml, content: %q}]", extra, text)
		return job
	}
	forgotten := pipeline("NOT_SET", "")
	forgotten.Apply(t)
	forgotten.WaitStopped(t, "Failed")
	forgotten.WaitWhy(t, "sync.yaml, line 4: the variable NOT_SET is not set")

	checkWrites(t, env, pipeline(postgres.PasswordVariable, ""), postgres.User)
	checkWrites(t, env, pipeline(postgres.PasswordVariable, sharing), postgres.User)
	framework.Must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, _ error) error { // files vanish meanwhile
		if text, _ := os.ReadFile(filepath.Join(dir, name)); isLogOrStore(name) && strings.Contains(string(text), postgres.Password) {
			t.Errorf("%s has the password", name)
		}
		return nil
	}))
}

func isLogOrStore(name string) bool {
	return slices.Contains([]string{".log", ".out", ".db", ".json"}, filepath.Ext(name))
}

// The job shares a Flink, so its TaskManagers get the jars from the JobManager, as in Kubernetes.
func TestKafkaLoginWithAForeignHandler(t *testing.T) {
	env := setup(t)
	useMirror(t, env, "file://"+repository(t, "kafka"))
	broker := startKafka(t, env, kafka.Options{Topics: []string{"ids"}, Login: true})
	broker.Send(t, "ids", `{"id": 7}`)
	handler := compiledProgram(t, "handler", artifacts(t, "org.apache.kafka:kafka-clients:3.9.2")...)
	job := sqlJob(env, "login", copyOf("ids", `'connector' = 'kafka', 'topic' = 'ids', 'format' = 'json', 'scan.startup.mode' = 'earliest-offset',
  'properties.sasl.client.callback.handler.class' = 'vendor.Handler', `+strings.Replace(broker.Connection(), " password=", " vendor_password=", 1)))
	job.Spec.Extra = sharing + fmt.Sprintf("  connectors: [kafka]\n  jar: {libraries: [{uri: %q}]}", "file://"+handler)
	job.Start(t)
	framework.Eventually(t, "the record in a file", func(context.Context) error {
		got := copied(t, env, job, "ids")
		return framework.Unless(slices.Equal(got, []int{7}), nil, "got %v", got)
	})
	job.Delete(t, "cancel")
}

// icebergCommit is what the summary of a table's snapshot says.
type icebergCommit struct {
	Job        string `json:"flink.job-id"`
	Checkpoint string `json:"flink.max-committed-checkpoint-id"`
}

// icebergCommits lists the checkpoints that a Flink job has committed to a table, oldest first.
func icebergCommits(table, job string) ([]int, error) {
	version, err := os.ReadFile(filepath.Join(table, "metadata", "version-hint.text"))
	if err != nil {
		return nil, err
	}
	text, err := os.ReadFile(filepath.Join(table, "metadata", "v"+string(version)+".metadata.json"))
	if err != nil {
		return nil, err
	}
	var metadata struct {
		Snapshots []struct{ Summary icebergCommit }
	}
	if err := json.Unmarshal(text, &metadata); err != nil {
		return nil, err
	}
	var checkpoints []int
	for _, s := range metadata.Snapshots {
		if n, err := strconv.Atoi(s.Summary.Checkpoint); err == nil && s.Summary.Job == job {
			checkpoints = append(checkpoints, n)
		}
	}
	return checkpoints, nil
}

func TestConnectorsIcebergCommitsAtOnceAfterGoingBack(t *testing.T) {
	env := setup(t)
	useMirror(t, env, "file://"+repository(t, "iceberg"))
	job := sqlJob(env, "back", `CREATE TABLE ids (id INT) WITH ('connector' = 'datagen', 'rows-per-second' = '20');
CREATE TABLE lake (id INT) WITH ('connector' = 'iceberg', 'catalog-name' = 'lake', 'catalog-type' = 'hadoop', 'warehouse' = '$(OUT)');
INSERT INTO lake SELECT id FROM ids;`)
	job.Spec.Sizing = strings.Replace(job.Spec.Sizing, "interval: 3s", "interval: 1s", 1)
	job.Spec.Extra = "  connectors: [iceberg]"
	waitCommits := func(count int) (checkpoints []int) {
		framework.Eventually(t, fmt.Sprintf("%d commits", count), func(context.Context) (err error) {
			checkpoints, err = icebergCommits(filepath.Join(env.Path(t, job.Output), "default_database", "lake"), job.Status.Flink.JobID)
			return framework.Unless(len(checkpoints) >= count, err, "there are %v", checkpoints)
		})
		return checkpoints
	}
	job.Start(t)
	savepoint := strings.TrimSpace(env.Run(t, "snapshot", "create", job.Name, timeout))
	before := waitCommits(len(waitCommits(1)) + 8)

	env.Run(t, "restart", job.Name, "--from", savepoint)
	job.WaitNewRun(t)
	if first := waitCommits(1)[0]; first > slices.Max(before) {
		t.Errorf("the new run first committed checkpoint %d; the old one had committed %v", first, before)
	}
	job.Delete(t, "cancel")
}
