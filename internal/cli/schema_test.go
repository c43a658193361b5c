package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/google/go-cmp/cmp"
	"github.com/santhosh-tekuri/jsonschema/v6"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// protoComments are read from the files, because the embedded comments are old during an update.
func protoComments(t *testing.T) string {
	t.Helper()
	return commentsIn(t, flinkv1.File_waterwheel_flink_v1_job_proto) + commentsIn(t, flinkv1.File_waterwheel_flink_v1_history_proto) +
		commentsIn(t, flinkv1.File_waterwheel_flink_v1_verdict_proto)
}

// commentsIn are the comments of messages and fields, one a line. The file is as `buf format` writes it.
func commentsIn(t *testing.T, file protoreflect.FileDescriptor) string {
	t.Helper()
	text, err := os.ReadFile("../../proto/" + file.Path())
	if err != nil {
		t.Fatal(err)
	}
	start := regexp.MustCompile(`^message (\w+) \{`)
	field := regexp.MustCompile(`^  [\w.]+(?:<\w+, \w+>)?(?: \w+)? (\w+) = \d+`)
	var out, comment []string
	var m protoreflect.MessageDescriptor
	for line := range strings.Lines(string(text)) {
		name := ""
		if text, is := strings.CutPrefix(strings.TrimSpace(line), "//"); is {
			comment = append(comment, strings.TrimSpace(text))
			continue
		} else if found := start.FindStringSubmatch(line); found != nil {
			m = file.Messages().ByName(protoreflect.Name(found[1]))
			name = found[1]
		} else if found := field.FindStringSubmatch(line); found != nil && m != nil {
			fd := m.Fields().ByName(protoreflect.Name(found[1]))
			if fd == nil {
				t.Fatalf("%s has no field %s: run `make generate`", m.Name(), found[1])
			}
			name = string(m.Name()) + "." + fd.JSONName()
		}
		if name != "" && len(comment) > 0 {
			out = append(out, name+": "+strings.Join(comment, " ")+"\n")
		}
		comment = nil
	}
	return strings.Join(out, "")
}

func TestTheCommentsAreThoseOfTheProto(t *testing.T) {
	want := protoComments(t)
	if strings.Count(want, "\n") < 100 {
		t.Fatalf("only these comments were found:\n%s", want)
	}
	if *update {
		if err := os.WriteFile("schema_comments.txt", []byte(want), 0o600); err != nil {
			t.Fatal(err)
		}
		return
	}
	if diff := cmp.Diff(want, comments); diff != "" {
		t.Errorf("run go test ./internal/cli -run Comments -update: schema_comments.txt is stale (-want +got):\n%s", diff)
	}
	for name := range uncommented {
		if strings.Contains("\n"+want, "\n"+name+": ") {
			t.Errorf("%s has a comment in job.proto: remove it from uncommented", name)
		}
	}
}

func TestEachFieldThatAUserSetsIsDescribed(t *testing.T) {
	for _, k := range kinds {
		for _, f := range below(k.describe(guide())) {
			if f.About == "" && !strings.HasPrefix(f.Path, "status.") {
				t.Errorf("%s: %s has no description", k.name, f.Path)
			}
		}
	}
}

func compiled(t *testing.T, kind string) *jsonschema.Schema {
	t.Helper()
	got := new(fakeHub).do(t.Context(), "", "schema", kind)
	if got.code != ExitOK {
		t.Fatalf("schema %s: exit %d: %s", kind, got.code, got.err)
	}
	doc, err := jsonschema.UnmarshalJSON(strings.NewReader(got.out))
	if err != nil {
		t.Fatal(err)
	}
	c := jsonschema.NewCompiler()
	if err := c.AddResource("kind.json", doc); err != nil {
		t.Fatal(err)
	}
	s, err := c.Compile("kind.json")
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// judged is what the schema says about a manifest in YAML.
func judged(t *testing.T, s *jsonschema.Schema, text string) error {
	t.Helper()
	data, err := yaml.YAMLToJSON([]byte(text))
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	return s.Validate(doc)
}

// manifestsInDocs are the complete manifests of the examples and of the pages, by where they are.
func manifestsInDocs(t *testing.T) map[string]string {
	t.Helper()
	out := map[string]string{}
	files, err := filepath.Glob("../../docs/examples/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	pages, err := filepath.Glob("../../docs/*.md")
	if err != nil {
		t.Fatal(err)
	}
	more, err := filepath.Glob("../../docs/operations/*.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range append(append(append(files, pages...), more...), "../../README.md") {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		texts := []string{string(data)}
		if filepath.Ext(file) == ".md" {
			texts = nil
			for _, block := range regexp.MustCompile("(?ms)^```yaml\n(.*?)^```").FindAllStringSubmatch(string(data), -1) {
				texts = append(texts, block[1])
			}
		}
		for i, text := range texts {
			for j, doc := range regexp.MustCompile(`(?m)^---$`).Split(text, -1) {
				if strings.Contains(doc, "apiVersion: waterwheel.dev/") && !strings.Contains(doc, "# TODO") { // which is part of one
					out[fmt.Sprintf("%s %d.%d", file, i, j)] = doc
				}
			}
		}
	}
	return out
}

func TestTheSchemaTakesTheManifestsOfTheDocs(t *testing.T) {
	jobs, rules := compiled(t, "job"), compiled(t, "healingrules")
	docs := manifestsInDocs(t)
	if len(docs) < 6 {
		t.Fatalf("only %d manifests in the docs", len(docs))
	}
	for where, text := range docs {
		schema, other := jobs, rules
		if strings.Contains(text, "kind: HealingRules") {
			schema, other = rules, jobs
		}
		if err := judged(t, schema, text); err != nil {
			t.Errorf("%s: %v", where, err)
		}
		if judged(t, other, text) == nil {
			t.Errorf("%s is valid as another kind", where)
		}
	}
}

// valid is a job with each part that other fields need.
const valid = `{"apiVersion": "waterwheel.dev/v1", "kind": "Job", "metadata": {"name": "clicks"}, "spec": {
	"cluster": "eu-1", "flinkVersion": "2.3", "jar": {"uri": "local:///opt/flink/usrlib/x.jar", "entryClass": "X"}, "env": [{"name": "X"}],
	"stateChange": {"id": "3f9a1c2b7d10", "state": "keep"},
	"autoscale": {"parallelism": {"max": 1024}}, "healing": {"rules": [{"name": "a", "when": "true", "set": {"parallelism": 2}}]}}}`

// with is the valid manifest with another value at a path.
func with(t *testing.T, path string, value any) string {
	t.Helper()
	var doc map[string]any
	if err := json.Unmarshal([]byte(valid), &doc); err != nil {
		t.Fatal(err)
	}
	at := doc
	names := strings.Split(path, ".")
	for _, name := range names[:len(names)-1] {
		if list, is := at[name].([]any); is {
			at = list[0].(map[string]any)
			continue
		}
		if at[name] == nil {
			at[name] = map[string]any{}
		}
		at = at[name].(map[string]any)
	}
	at[names[len(names)-1]] = value
	if path == "spec.maxDelay" { // only SQL has one
		at["jar"], at["sql"] = map[string]any{}, "INSERT INTO a SELECT 1"
	}
	text, err := json.Marshal(doc)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// isRefused tells whether apply refuses a manifest because of one field.
func isRefused(t *testing.T, text, path string) bool {
	t.Helper()
	docs, err := jobForm().Read("x", []byte(text))
	if err != nil {
		return true
	}
	job, _ := wire.JobFromProto(docs[0].Value)
	return slices.ContainsFunc(flink.Validate("default", job.Name, job.Labels, job.Spec), func(f flink.Fault) bool {
		return element.ReplaceAllString(f.Field, "") == path
	})
}

func TestRulesAreThoseOfValidation(t *testing.T) {
	schema := compiled(t, "job")
	probes := 0
	for _, f := range below(kinds[0].describe(guide())) {
		if f.Fields != nil || !strings.HasPrefix(f.Path, "spec.") {
			continue
		}
		// What is true of a value: apply takes it, and the schema does.
		check := func(value any, taken, bySchema bool) {
			probes++
			text := with(t, f.Path, value)
			if got := !isRefused(t, text, f.Path); got != taken {
				t.Errorf("%s: apply takes %v: %t, the rules say %t", f.Path, value, got, taken)
			}
			if err := judged(t, schema, text); (err == nil) != bySchema {
				t.Errorf("%s: the schema takes %v: %t, want %t: %v", f.Path, value, err == nil, bySchema, err)
			}
		}
		if f.Type() == "map of strings" {
			continue
		}
		for _, value := range f.Values {
			check(value, true, true)
		}
		if len(f.Values) > 0 {
			check("nonsense", false, false)
		}
		if slices.Contains(f.Also, "boolean") {
			check(true, true, true) // what some tools make of on
		}
		if f.Min != 0 || f.Max != 0 {
			check(f.Min, true, true)
			check(f.Max, true, true)
			check(fmt.Sprint(f.Max), true, true)
			check(f.Min-1, false, false)
			check(f.Max+1, false, false)
			check(1.5, false, false)
		}
		span, word, hasWord := strings.Cut(f.Range, ", or ")
		if hasWord {
			check(word, true, true)
		}
		if low, high, is := strings.Cut(span, " to "); is {
			check(low, true, true)
			check(high, true, true)
			check("1ms", false, true)
			check("9999h", false, true)
		}
		if f.Default != "" && f.Type() == "string" {
			check(f.Default, true, true)
		}
		isBytes := strings.HasSuffix(strings.ToLower(f.Path), "memory") || strings.HasSuffix(f.Path, "memory.max") || strings.HasSuffix(f.Path, ".disk")
		if slices.Contains(f.Also, "number") && !isBytes {
			check(2.3, true, true)
		}
	}
	if probes < 70 {
		t.Errorf("only %d values were tried", probes)
	}
}

func TestTheSchemaRefusesWhatApplyRefuses(t *testing.T) {
	schema := compiled(t, "job")
	if err := judged(t, schema, valid); err != nil {
		t.Fatal(err)
	}
	for name, tc := range map[string]struct{ old, now, says string }{
		"misspelt field":      {`"cluster": "eu-1"`, `"cluster": "eu-1", "paralelism": 2`, "paralelism"},
		"misspelt below":      {`"max": 1024`, `"max": 1024, "mni": 1`, "mni"},
		"misspelt in a list":  {`"when": "true"`, `"wen": "true"`, "wen"},
		"no cluster":          {`"cluster": "eu-1",`, "", "cluster"},
		"cluster twice":       {`"cluster": "eu-1"`, `"cluster": "eu-1", "placement": {"spread": "zone"}`, "oneOf"},
		"no version":          {`"flinkVersion": "2.3",`, "", "flinkVersion"},
		"unknown version":     {`"flinkVersion": "2.3"`, `"flinkVersion": 3.1`, "flinkVersion"},
		"another kind":        {`"kind": "Job"`, `"kind": "Jobs"`, "kind"},
		"a text for a object": {`"autoscale": {"parallelism": {"max": 1024}}`, `"autoscale": "on"`, "autoscale"},
	} {
		if !strings.Contains(valid, tc.old) {
			t.Fatalf("%s: %s is not in the manifest", name, tc.old)
		}
		err := judged(t, schema, strings.Replace(valid, tc.old, tc.now, 1))
		if err == nil || !strings.Contains(err.Error(), tc.says) {
			t.Errorf("%s: %v, want one with %q", name, err, tc.says)
		}
	}
	for _, version := range []string{"1.20", "2.3", `"1.20"`} {
		if err := judged(t, schema, strings.Replace(valid, `"2.3"`, version, 1)); err != nil {
			t.Errorf("flinkVersion: %s: %v", version, err)
		}
	}
}

func TestTheSchemaTakesWhatGetWrites(t *testing.T) {
	f := &fakeHub{jobs: sampleJobs()}
	for _, form := range []string{"yaml", "json"} {
		if err := judged(t, compiled(t, "job"), f.do(t.Context(), "", "get", "job", "clicks", "-o", form).out); err != nil {
			t.Errorf("%s: %v", form, err)
		}
	}
}
