package convert_test

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/convert"
	"github.com/waterwheel-io/waterwheel/internal/manifest"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

var update = flag.Bool("update", false, "rewrite the golden files")

var options = convert.Options{Cluster: "eu-1"}

func converted(t testing.TB, file, text string) convert.Result {
	t.Helper()
	objects, err := convert.Read(file, []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return convert.Convert(objects, options)
}

// read has the job as `waterwheel apply` reads it.
func read(t testing.TB, j convert.Job) flink.Job {
	t.Helper()
	form := manifest.Form[*flinkv1.Job]{APIVersion: wire.APIVersion, Kind: wire.KindJob, New: func() *flinkv1.Job { return new(flinkv1.Job) }}
	docs, err := form.Read("out", j.YAML())
	if err != nil || len(docs) != 1 {
		t.Fatalf("%d documents, %v:\n%s", len(docs), err, j.YAML())
	}
	if want := wire.JobToProto(j.Job, "", docs[0].Value.GetMetadata().GetCreatedAt().AsTime(), nil); !proto.Equal(want.GetSpec(), docs[0].Value.GetSpec()) {
		t.Fatalf("the manifest is another job:\n%s", j.YAML())
	}
	job, expect := wire.JobFromProto(docs[0].Value)
	if expect != nil {
		t.Fatal("the manifest has a generation: it could be applied once only")
	}
	return job
}

func TestSamples(t *testing.T) {
	files, err := filepath.Glob("testdata/*.yaml")
	if err != nil || len(files) < 9 {
		t.Fatalf("%q, %v", files, err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			result := converted(t, filepath.Base(file), string(data))
			if len(result.Faults) > 0 || len(result.Jobs) == 0 {
				t.Fatalf("%d jobs, %v", len(result.Jobs), result.Faults)
			}
			var out bytes.Buffer
			for _, n := range result.Others {
				fmt.Fprintln(&out, "#", n)
			}
			for _, j := range result.Jobs {
				fmt.Fprintf(&out, "%s---\n", j.YAML())
				job := read(t, j)
				for _, f := range flink.Validate(job.Tenant, job.Name, job.Labels, job.Spec) {
					if f.Field != "spec.jar.sha256" && f.Field != "spec.sqlFile" && f.Field != "spec.pythonFile" { // which no object has: a comment says so
						t.Errorf("%s: %s", j.Name, f)
					}
				}
			}
			golden := strings.TrimSuffix(file, ".yaml") + ".golden"
			if *update {
				if err := os.WriteFile(golden, out.Bytes(), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			want, err := os.ReadFile(golden)
			if diff := cmp.Diff(string(want), out.String()); err != nil || diff != "" {
				t.Errorf("%v (-want +got; -update rewrites it):\n%s", err, diff)
			}
			if strings.Contains(out.String(), "not-a-real") {
				t.Error("a secret is in the output")
			}
		})
	}
}

const head = "apiVersion: flink.apache.org/v1beta1\nkind: FlinkDeployment\nmetadata: {name: a}\n"

func TestWhatCannotRunIsAFault(t *testing.T) {
	sessionJob := "apiVersion: flink.apache.org/v1beta1\nkind: FlinkSessionJob\nmetadata: {name: a}\nspec: {deploymentName: x, job: {jarURI: a.jar}}\n"
	for name, tc := range map[string]struct{ in, want string }{
		"no jar":           {head + "spec:\n  flinkVersion: v2_0\n  job:\n    parallelism: 1\n", "f:6:1: spec.job.jarURI: is missing"},
		"no job":           {head + "spec: {flinkVersion: v2_0}\n", "f:1:1: spec.job: is missing, so this is a session cluster"},
		"no cluster":       {sessionJob, "f:4:1: spec.deploymentName: this session cluster is not among the files"},
		"old API":          {strings.Replace(head, "v1beta1", "v1alpha1", 1), "f:1:1: apiVersion: must be flink.apache.org/v1beta1"},
		"same name":        {head + "spec: {job: {jarURI: a.jar}}\n---\n" + head + "spec: {job: {jarURI: a.jar}}\n", "f:6:1: metadata.name: another job at f:1 has this name"},
		"a second jobless": {head + "spec: {job: {jarURI: a.jar}}\n---\n" + head, "f:6:1: spec.job: is missing"},
	} {
		t.Run(name, func(t *testing.T) {
			r := converted(t, "f", tc.in)
			if len(r.Faults) != 1 || !strings.HasPrefix(r.Faults.Error(), tc.want) {
				t.Errorf("got  %v\nwant %s", r.Faults, tc.want)
			}
		})
	}
}

func TestReadNamesTheLineOfWhatIsBroken(t *testing.T) {
	for name, tc := range map[string]struct{ in, want string }{
		"syntax":   {"a: b\nc: [\n", "f:"},
		"template": {"a: {{ .Values.name }}\nb: {{- if x }}\n", "f:"},
		"tabs":     {"a:\n\tb: c\n", "f:2:1: found character that cannot start any token (indent with spaces"},
		"twice":    {"a: 1\nb: 2\na: 3\n", `f:3:1: "a" is written twice`},
		"bomb":     {"a: &a [x,x,x,x,x,x,x,x,x]\nb: &b [*a,*a,*a,*a,*a,*a,*a,*a,*a]\nc: &c [*b,*b,*b,*b,*b,*b,*b,*b,*b]\nd: &d [*c,*c,*c,*c,*c,*c,*c,*c,*c]\ne: &e [*d,*d,*d,*d,*d,*d,*d,*d,*d]\nf: [*e,*e,*e,*e,*e,*e,*e,*e,*e]\n", "f:"},
	} {
		_, err := convert.Read("f", []byte(tc.in))
		if faults, ok := errors.AsType[manifest.Faults](err); !ok || !strings.HasPrefix(faults.Error(), tc.want) || name == "template" && !strings.Contains(err.Error(), "helm template") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestAnchorsAndMergeKeysAreResolved(t *testing.T) {
	r := converted(t, "f", head+`spec:
  flinkVersion: v2_3
  jobManager: &process
    resource: &size {cpu: 1, memory: 1g}
  taskManager:
    <<: *process
    resource: {<<: *size, cpu: 2}
  job: {jarURI: "local:///opt/flink/usrlib/a.jar", entryClass: a.B}
`)
	if len(r.Jobs) != 1 || r.Jobs[0].Spec.TaskManager.Resources != (flink.Resources{CPU: "2", Memory: "1Gi"}) {
		t.Errorf("%+v", r)
	}
}

func TestNumbersAndTextsOfJSON(t *testing.T) {
	r := converted(t, "f", `{"apiVersion": "flink.apache.org/v1beta1", "kind": "FlinkDeployment", "metadata": {"name": "a"},
	"spec": {"flinkVersion": "v1_20", "taskManager": {"resource": {"cpu": 1.5e0}},
	"job": {"jarURI": "a.jar", "entryClass": "a.B", "parallelism": 4.0, "args": ["\ud83d\ude00 \\ud83d \u00e9"]}}}`)
	if s := r.Jobs[0].Spec; s.TaskManager.CPU != "1.5" || s.Parallelism != 4 || s.Jar.Args[0] != `😀 \ud83d é` {
		t.Errorf("%+v", s)
	}
}

func TestValuesMeanTheSame(t *testing.T) {
	spec := func(more string) flink.Spec {
		t.Helper()
		r := converted(t, "f", head+"spec:\n  flinkVersion: v2_3\n"+more)
		if len(r.Jobs) != 1 {
			t.Fatalf("%s: %v", more, r.Faults)
		}
		return r.Jobs[0].Spec
	}
	const jar = "  job: {jarURI: a.jar, entryClass: a.B, upgradeMode: savepoint, parallelism: 2}\n"
	for in, want := range map[string]string{"2G": "2Gi", "2048m": "2048Mi", "2Gi": "2Gi", `"2 gb"`: "2Gi", "2147483648": "2048Mi", "1.5Gi": "1.5Gi"} {
		if got := spec("  taskManager: {resource: {memory: " + in + "}}\n" + jar).TaskManager.Memory; got != want {
			t.Errorf("memory %s is %s, want %s", in, got, want)
		}
	}
	for in, want := range map[string]string{"60000": "1m", "PT1M30S": "1m30s", "5 min": "5m", "1 h": "1h", "P1D": "24h", "30s": "30s"} {
		if got := spec("  flinkConfiguration: {execution.checkpointing.interval: " + in + "}\n" + jar).Checkpointing.Interval; got != want {
			t.Errorf("interval %s is %s, want %s", in, got, want)
		}
	}
	if s := spec("  taskManager: {replicas: 3}\n  flinkConfiguration: {taskmanager: {numberOfTaskSlots: 4}}\n" + jar); s.Parallelism != 12 || s.TaskManager.Slots != 4 {
		t.Errorf("%d tasks, %d slots", s.Parallelism, s.TaskManager.Slots)
	}
	for in, want := range map[string]string{"v1_17": "1.20", "v1_20": "1.20", "v2_0": "2.0", "v2_1": "2.1", "v2_2": "2.2", "v2_4": "2.3", "v3_0": "", "x": ""} {
		r := converted(t, "f", head+"spec:\n  flinkVersion: "+in+"\n"+jar)
		if got := r.Jobs[0].Spec.FlinkVersion; got != want {
			t.Errorf("%s is %q, want %q", in, got, want)
		}
	}
}

// names of fields, known ones and others.
var names = []string{
	"spec", "metadata", "status", "job", "jarURI", "entryClass", "args", "parallelism", "state", "upgradeMode", "initialSavepointPath",
	"allowNonRestoredState", "image", "flinkVersion", "mode", "serviceAccount", "flinkConfiguration", "jobManager", "taskManager", "resource",
	"resources", "requests", "limits", "cpu", "memory", "ephemeralStorage", "replicas", "podTemplate", "containers", "name", "env", "volumes",
	"ingress", "labels", "annotations", "namespace", "jobStatus", "upgradeSavepointPath", "zebra", "a.b", "taskmanager.numberOfTaskSlots",
	"execution.checkpointing.interval", "state.checkpoints.dir", "state.savepoints.dir", "s3.secret-key", "job.autoscaler.enabled",
	"job.autoscaler.vertex.max-parallelism", "kubernetes.operator.periodic.savepoint.interval", "kubernetes.operator.x", "high-availability",
	"parallelism.default", "state.backend", "taskmanager.memory.process.size", "jobmanager.memory.process.size", "restartNonce", "a b\n# c",
}

// sections are where the generator puts most fields, so that they are the known ones.
var sections = map[string][]string{
	"": {"metadata", "spec", "status"}, "metadata": {"name", "labels", "annotations", "namespace"},
	"spec":                  {"job", "flinkConfiguration", "image", "flinkVersion", "jobManager", "taskManager", "podTemplate", "ingress", "mode", "serviceAccount"},
	"spec.podTemplate":      {"metadata", "spec"},
	"spec.podTemplate.spec": {"containers", "volumes", "nodeSelector", "initContainers", "env", "name"},
	"spec.job":              {"jarURI", "entryClass", "args", "parallelism", "state", "upgradeMode", "initialSavepointPath", "allowNonRestoredState"},
}

type generator struct {
	t      *rapid.T
	leaves map[string]string // value → path
}

func (g *generator) value(path string, depth int) string {
	kind := rapid.IntRange(0, 5).Draw(g.t, "kind")
	if path == "spec.job.jarURI" {
		kind = 5
	}
	switch {
	case sections[path] != nil || depth < 5 && kind < 2:
		from := names
		if known := sections[path]; known != nil && rapid.IntRange(0, 4).Draw(g.t, "known") > 0 {
			from = known
		}
		var entries []string
		chosen := rapid.SliceOfNDistinct(rapid.SampledFrom(from), 0, min(len(from), 8), rapid.ID[string]).Draw(g.t, "names")
		if always := map[string]string{"": "spec", "spec": "job", "spec.job": "jarURI"}[path]; always != "" && !slices.Contains(chosen, always) {
			chosen = append(chosen, always) // without a jar there is no job
		}
		for _, name := range chosen {
			entries = append(entries, fmt.Sprintf("%q: %s", name, g.value(strings.TrimPrefix(path+"."+name, "."), depth+1)))
		}
		return "{" + strings.Join(entries, ", ") + "}"
	case depth < 5 && kind == 2:
		var items []string
		for i := range rapid.IntRange(0, 3).Draw(g.t, "items") {
			items = append(items, g.value(fmt.Sprintf("%s[%d]", path, i), depth+1))
		}
		return "[" + strings.Join(items, ", ") + "]"
	}
	text := fmt.Sprintf("%s%d", rapid.SampledFrom([]string{"", "v", "x y", "local:///a/", "s3://b/", "$(V)", "-", "{{", "é\n"}).Draw(g.t, "text"), 7000+len(g.leaves))
	g.leaves[text] = path
	return fmt.Sprintf("%q", text)
}

var notPrinted = regexp.MustCompile(`[\n]`)

// Whatever an object has in it, its value is in the job, or its field is in a comment or an error.
func TestNoFieldIsLost(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		g := generator{t: t, leaves: map[string]string{}}
		body := strings.TrimPrefix(g.value("", 0), "{")
		more := ""
		if body != "}" {
			more = ", "
		}
		text := `{"apiVersion": "flink.apache.org/v1beta1", "kind": "FlinkDeployment"` + more + body
		objects, err := convert.Read("f", []byte(text))
		if err != nil {
			t.Fatalf("%v in %s", err, text)
		}
		r := convert.Convert(objects, options)
		if len(r.Faults) == 0 != (len(r.Jobs) == 1) {
			t.Fatalf("%d jobs, %v", len(r.Jobs), r.Faults)
		}
		for _, j := range r.Jobs {
			out := string(j.YAML())
			for value, path := range g.leaves {
				if !accounted(j, out, value, path) {
					t.Fatalf("%s, which is %q, is lost:\n%s\n%s", path, value, text, out)
				}
			}
		}
	})
}

func accounted(j convert.Job, out, value, path string) bool {
	path = notPrinted.ReplaceAllString(path, " ")
	if ms, err := time.ParseDuration(value + "ms"); err == nil && strings.Contains(out, ms.String()) {
		return true // a number as a duration
	}
	if slices.Contains(slices.Collect(maps.Values(j.Annotations)), value) {
		return true // also in several lines
	}
	if strings.Contains(out, strings.Trim(strconvQuote(value), `"`)) {
		return true
	}
	for _, n := range j.Notes {
		for _, what := range []string{n.What, "spec.flinkConfiguration." + n.What} {
			if what == path || strings.HasPrefix(path, what+".") || strings.HasPrefix(path, what+"[") {
				return true
			}
		}
	}
	return false
}

func strconvQuote(s string) string { return strings.ReplaceAll(fmt.Sprintf("%q", s), `\u00e9`, "é") }

func FuzzRead(f *testing.F) {
	for _, seed := range []string{head + "spec: {job: {jarURI: a.jar}}\n", "a: &a {b: *a}\n", "<<: [1, {a: 2}]\n", "- 1\n", "items: [1]\nkind: List\n"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(_ *testing.T, data []byte) {
		if objects, err := convert.Read("f", data); err == nil {
			for _, j := range convert.Convert(objects, options).Jobs {
				j.YAML()
			}
		}
	})
}

func TestAJobThatIsTakenOverKeepsTheJarThatItRan(t *testing.T) {
	for _, file := range []string{"sql-runner.yaml", "python.yaml"} {
		data, err := os.ReadFile(filepath.Join("testdata", file))
		if err != nil {
			t.Fatal(err)
		}
		objects, err := convert.Read(file, data)
		if err != nil {
			t.Fatal(err)
		}
		for _, j := range convert.Convert(objects, convert.Options{Cluster: "eu-1", KeepJar: true}).Jobs {
			if j.Spec.Jar.URI == "" || len(j.Spec.Jar.Args) == 0 || j.Spec.SQLFile+j.Spec.PythonFile != "" {
				t.Errorf("%s: got %+v", file, j.Spec)
			}
		}
	}
}
