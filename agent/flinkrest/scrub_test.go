package flinkrest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestScrubIsCalledAsInTheExample(t *testing.T) {
	const job = "s3://b/default/j"
	data, err := os.ReadFile("../../flink/testdata/scrub.json")
	if err != nil {
		t.Fatal(err)
	}
	var example struct {
		Args   []string
		Answer json.RawMessage
	}
	if err := json.Unmarshal([]byte(strings.ReplaceAll(string(data), `"JOB`, `"`+job)), &example); err != nil {
		t.Fatal(err)
	}
	jm := toolServer(t, func(class string, args []string) (string, string) {
		if class != "Scrub" || !slices.Equal(args, example.Args) {
			t.Errorf("%s %q is not in the example", class, args)
		}
		return string(example.Answer), ""
	})
	dir := job + "/t1/r1/checkpoints/00000000000000090000000000000007/"
	got, done, err := New(Config{}).Scrub(t.Context(), jm, flink.ScrubQuery{UID: "j", ID: "1", MostOpened: 100, Snapshots: []string{dir + flink.NewestInDirectory}})
	want := flink.Scrubbed{
		Path: dir + "chk-7", Before: dir + "chk-6", Shares: true, Opened: true,
		Damage: flink.Damage{File: job + "/files/t1-r1/lost", Kind: flink.DamageMissing, Files: 1},
	}
	if !done || err != nil || !slices.Equal(got, []flink.Scrubbed{want}) {
		t.Errorf("%+v, %t, %v", got, done, err)
	}
}

func TestAFullCheckpointIsTriggeredOnceAndItsFailureIsRead(t *testing.T) {
	var posted []string
	jm := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method == http.MethodPost:
			body, _ := io.ReadAll(r.Body)
			posted = append(posted, string(body))
			fmt.Fprint(w, `{"request-id":"7"}`)
		case len(posted) == 0:
			http.Error(w, `{"errors":["There is no checkpoint operation"]}`, http.StatusNotFound)
		default:
			fmt.Fprint(w, `{"status":{"id":"COMPLETED"},"operation":{"failureCause":{"class":"java.io.IOException","stack-trace":"java.io.IOException: full"}}}`)
		}
	}))
	defer jm.Close()
	c := New(Config{})
	if first, err := c.CheckpointInFull(t.Context(), jm.URL, "j", "7"); first.Completed || err != nil {
		t.Fatalf("%+v, %v", first, err)
	}
	if last, err := c.CheckpointInFull(t.Context(), jm.URL, "j", "7"); last.Failure == nil || err != nil {
		t.Errorf("%+v, %v", last, err)
	}
	if len(posted) != 1 || !strings.Contains(posted[0], `"FULL"`) {
		t.Errorf("posted %q", posted)
	}
}
