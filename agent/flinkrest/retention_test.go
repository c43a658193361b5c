package flinkrest

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
)

// toolServer is a JobManager whose tools answer with JSON, or fail with a Java exception.
func toolServer(t *testing.T, tool func(class string, args []string) (answer, thrown string)) string {
	t.Helper()
	jm := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var body programBody
		if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
			t.Error(err)
		}
		answer, thrown := tool(body.EntryClass[strings.LastIndex(body.EntryClass, ".")+1:], body.Args)
		reply := map[string]any{"plan": map[string]string{"name": answer}}
		if thrown != "" {
			w.WriteHeader(http.StatusInternalServerError)
			reply = map[string]any{"errors": []string{"Internal server error.", thrown}}
		}
		if err := json.NewEncoder(w).Encode(reply); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(jm.Close)
	return jm.URL
}

func TestTheToolsOfRetentionAreCalledAsInTheExample(t *testing.T) {
	const job = "s3://b/default/j"
	data, err := os.ReadFile("../../flink/testdata/retention.json")
	if err != nil {
		t.Fatal(err)
	}
	var example struct {
		Calls []struct {
			Tool   string
			Args   []string
			Answer json.RawMessage
		}
	}
	if err := json.Unmarshal([]byte(strings.ReplaceAll(string(data), `"JOB`, `"`+job)), &example); err != nil {
		t.Fatal(err)
	}
	c, jm := New(Config{}), toolServer(t, func(class string, args []string) (string, string) {
		for _, call := range example.Calls {
			if call.Tool == class && slices.Equal(call.Args, args) {
				return string(call.Answer), ""
			}
		}
		return "", "java.lang.IllegalArgumentException: not in the example"
	})

	have, err := c.Inventory(t.Context(), jm, job)
	if err != nil || len(have.Stored) != 2 || have.Bytes != 11530 || have.Released != 300 || have.Stored[1].Path != "" {
		t.Fatalf("%+v, %v", have, err)
	}
	if done, err := c.Sweep(t.Context(), jm, job, []string{have.Stored[1].Name}); !done || err != nil {
		t.Errorf("sweep: %t, %v", done, err)
	}
	if done, err := c.Copy(t.Context(), jm, have.Stored[0].Path, job+"-copy"); !done || err != nil {
		t.Errorf("copy: %t, %v", done, err)
	}
}

func TestTheToolsOfAnOlderAgentCopyNoCheckpointAndLeaveNothingToSweep(t *testing.T) {
	c, jm := New(Config{}), toolServer(t, func(class string, args []string) (string, string) {
		switch {
		case class == "Stored":
			return `{"stored":[{"name":"t1/r1","bytes":3},{"name":"t1/r2","bytes":4}],"more":1}`, ""
		case class == "Delete":
			return `{"deleted":1}`, ""
		case strings.HasSuffix(args[0], "/_metadata"):
			return "", "java.io.FileNotFoundException: There is no complete savepoint at " + args[0]
		}
		return `{"done":true}`, ""
	})
	if have, err := c.Inventory(t.Context(), jm, "s3://b/j"); err != nil || have.Bytes != 7 || have.Released != 0 || !have.Partly {
		t.Errorf("%+v, %v", have, err)
	}
	if done, err := c.Sweep(t.Context(), jm, "s3://b/j", []string{"t1/r1"}); !done || err != nil {
		t.Errorf("sweep: %t, %v", done, err)
	}
	if done, err := c.Copy(t.Context(), jm, "s3://b/j/t1/r1/checkpoints/x/chk-3", "s3://b/copy"); done || !errors.Is(err, errors.ErrUnsupported) {
		t.Errorf("copy: %t, %v", done, err)
	}
}

func TestAFailedSweepNamesTheFileAndTheWayOut(t *testing.T) {
	why := "Nothing was deleted: s3://bucket/flink/default/0123456789abcdef0123456789abcdef/t2/r1/checkpoints/00000000000000090000000000000007/chk-2/_metadata " +
		"cannot be read, and may name files of other runs. If this lasts, remove that file, or run `waterwheel snapshot delete JOB t2/r1`."
	jm := toolServer(t, func(string, []string) (string, string) {
		return "", "org.apache.flink.client.program.ProgramInvocationException: The main method caused an error\nCaused by: java.io.IOException: " + why + " Reason: damaged\n"
	})
	if _, err := New(Config{}).Sweep(t.Context(), jm, "s3://b/j", nil); err == nil || !strings.Contains(err.Error(), why) {
		t.Error(err)
	}
}
