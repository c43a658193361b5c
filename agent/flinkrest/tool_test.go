package flinkrest

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestAToolAnswersInTheNameOfThePlan(t *testing.T) {
	for name, c := range map[string]struct {
		status int
		body   string
		want   string // of the answer
		err    string
	}{
		"answer":          {200, `{"plan":{"jid":"1","name":"{\"flink\":\"2.3.0\"}","nodes":[]}}`, "2.3.0", ""},
		"older agent":     {500, `{"errors":["Internal server error.","org.apache.flink.client.program.ProgramInvocationException: The program's entry point class 'dev.waterwheel.launcher.Version' was not found in the jar file.\nCaused by: java.lang.ClassNotFoundException: dev.waterwheel.launcher.Version\n"]}`, "", ErrNoTools.Error()},
		"it failed":       {500, `{"errors":["Internal server error.","java.lang.IllegalStateException: no such path\n"]}`, "", "no such path"},
		"no answer of it": {200, `{"plan":{"name":"Flink Streaming Job"}}`, "", "not the expected JSON"},
	} {
		t.Run(name, func(t *testing.T) {
			jm := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path != "/jars/job.jar/plan" {
					t.Errorf("asked %s", r.URL.Path)
				}
				w.WriteHeader(c.status)
				_, _ = w.Write([]byte(c.body))
			}))
			defer jm.Close()
			var answer struct{ Flink string }
			err := New(Config{}).Tool(t.Context(), jm.URL, "Version", nil, &answer)
			if answer.Flink != c.want || (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
				t.Errorf("%+v, %v; want %q, %q", answer, err, c.want, c.err)
			}
			if errors.Is(err, ErrNoTools) != (c.err == ErrNoTools.Error()) {
				t.Errorf("errors.Is ErrNoTools of %v", err)
			}
		})
	}
}

func TestRunsOfAnOlderAgentTakeTheProgramDirectly(t *testing.T) {
	const job1 = "11111111111111111111111111111111"
	var classes []string
	jm := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var body struct {
			EntryClass string   `json:"entryClass"`
			Args       []string `json:"programArgsList"`
		}
		if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
			t.Error(err)
		}
		classes = append(classes, body.EntryClass+" "+strings.Join(body.Args, ","))
		if strings.HasPrefix(body.EntryClass, "dev.waterwheel.") {
			w.WriteHeader(http.StatusInternalServerError)
			_ = json.NewEncoder(w).Encode(map[string]any{"errors": []string{"java.lang.ClassNotFoundException: " + body.EntryClass + "\n"}})
			return
		}
		_, _ = w.Write([]byte(`{"jobid":"` + job1 + `"}`))
	}))
	defer jm.Close()
	s := flink.Submission{EntryClass: "com.example.Main", Args: []string{"a"}, JobID: job1}
	if err := New(Config{}).Submit(t.Context(), jm.URL, s); err != nil {
		t.Fatal(err)
	}
	if want := []string{"dev.waterwheel.launcher.Launcher com.example.Main,a", "com.example.Main a"}; !slices.Equal(classes, want) {
		t.Errorf("ran %q, want %q", classes, want)
	}
}

func TestWhatBecameOfMain(t *testing.T) {
	const trace = "org.apache.flink.client.program.ProgramInvocationException: The main method caused an error: "
	for name, c := range map[string]struct {
		answer map[string]any
		want   flink.Main
	}{
		"at work":  {map[string]any{"main": "running", "jobs": []string{"1", "2"}}, flink.Main{Main: flink.MainRunning, Jobs: []string{"1", "2"}}},
		"no main":  {map[string]any{"main": "none", "jobs": []string{}}, flink.Main{Main: flink.MainNone, Jobs: []string{}}},
		"canceled": {map[string]any{"main": "failed", "failure": trace + "Job Status: CANCELED\nCaused by: org.apache.flink.runtime.client.JobCancellationException: Job was cancelled.\n"}, flink.Main{Main: flink.MainFinished}},
		"failed": {
			map[string]any{"main": "failed", "failure": trace + "swap tables\nCaused by: java.lang.IllegalStateException: swap tables\n"},
			flink.Main{Main: flink.MainFailed, Cause: &flink.Cause{
				Class: "java.lang.IllegalStateException", Message: "swap tables", Top: "org.apache.flink.client.program.ProgramInvocationException",
			}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			text, err := json.Marshal(c.answer)
			if err != nil {
				t.Fatal(err)
			}
			jm := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				_ = json.NewEncoder(w).Encode(map[string]any{"plan": map[string]any{"name": string(text)}})
			}))
			defer jm.Close()
			if diff := cmp.Diff(&c.want, New(Config{}).main(t.Context(), jm.URL)); diff != "" {
				t.Errorf("(-want +got)\n%s", diff)
			}
		})
	}
}
