package plainexport

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/waterwheel-io/waterwheel/flink"
)

// examples are those that the tests in Java read too.
type examples struct {
	Requests   []Request
	Kinds      []string
	TwoReaders Answer
	Replayed   Answer
}

func readExamples(t *testing.T) (e examples) {
	t.Helper()
	text, err := os.ReadFile("../../flink/testdata/plainexport.json")
	if err == nil {
		err = json.Unmarshal(text, &e)
	}
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func TestARequestHasTheTermOfItsSnapshot(t *testing.T) {
	want := readExamples(t).Requests[0]
	spec := flink.Spec{SQL: "INSERT INTO t VALUES (1)", FlinkConfiguration: map[string]string{"table.exec.state.ttl": "$(TTL)"}}
	if diff := cmp.Diff(want, NewRequest(spec, want.From, want.To)); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}

func TestARefusalNamesTheStateAndItsLines(t *testing.T) {
	e := readExamples(t)
	const want = "Plain Flink would merge or split the reads of a table, so the saved positions in that table do not fit (spec.sql, lines 4, 5). " + leaveBehind
	if got := e.TwoReaders.Refusal(); got != want {
		t.Error(got)
	}
	if got := e.Replayed.Refusal(); !strings.HasSuffix(got, "(spec.sql, line 7). "+keepReaders) {
		t.Error(got)
	}
	for _, kind := range e.Kinds {
		a := Answer{Obstacles: []Obstacle{{Kind: kind, Lines: []int32{12, 1, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11}}}}
		if got := a.Refusal(); !strings.Contains(got, "9, 10 and 2 more)") {
			t.Errorf("%s: %s", kind, got)
		}
	}
}

func TestAnUnknownObstacleRefusesWithoutItsText(t *testing.T) {
	if got := (Answer{Obstacles: []Obstacle{{Kind: "hunter2"}}}).Refusal(); got == "" || strings.Contains(got, "hunter2") {
		t.Errorf("%q", got)
	}
}
