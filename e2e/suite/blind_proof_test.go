//go:build e2e && !kind

package suite

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/suite/internal/blind"
)

const (
	atCheckpoint = "checkpoint"
	// lostAfterCommits is how many later commits show that a line is lost, not late. The files of a checkpoint appear one by one.
	lostAfterCommits = 10
	// downForGood is how long a job may stand still and ask for a person before its round fails.
	downForGood = time.Minute
)

type blindSummary struct {
	Current, UpToDate, Stuck bool
	Severity                 string

	moveMessage string
	downSince   time.Time
}

// await is Eventually without lines in the log.
func (j *blindJob) await(t *testing.T, what string, check func(context.Context) error) {
	t.Helper()
	if err := framework.Poll(framework.Context(t), framework.Timeout, check); err != nil {
		t.Fatalf("waiting for %s: %v", what, err)
	}
}

// readAnswer returns nil when hub and agent have carried the last request out, or have given it up.
func (j *blindJob) readAnswer(ctx context.Context, t *testing.T) error {
	var text json.RawMessage
	if err := j.env.Client.JSON(ctx, &text, "get", "job", j.Name); err != nil {
		return err
	}
	var more struct {
		Status struct {
			Summary blindSummary
			Move    struct{ Message string }
		}
	}
	j.Object = framework.Object{}
	framework.Must(t, errors.Join(json.Unmarshal(text, &j.Object), json.Unmarshal(text, &more)))
	s := more.Status.Summary
	s.moveMessage = more.Status.Move.Message
	if s.Severity == "critical" {
		if s.downSince = cmp.Or(j.summary.downSince, time.Now()); time.Since(s.downSince) > downForGood {
			t.Fatalf("the job is down and needs a person: %s", j.Status.Message)
		}
	}
	j.summary = s
	moving := !slices.Contains([]string{"", "Moved", "Failed"}, j.Status.Move.Phase)
	givenUp := s.Stuck || s.Current && j.Status.Situation == "SavepointFailed"
	return framework.Unless(!moving && (s.UpToDate || givenUp), nil, "%s: %s", j.Status.Situation, j.Status.Message)
}

// waitAccepted waits for the answer to the last request, and reports whether that was carried out.
func (j *blindJob) waitAccepted(t *testing.T) bool {
	j.await(t, "an answer", func(ctx context.Context) error { return j.readAnswer(ctx, t) })
	return j.summary.UpToDate && j.Status.Cluster == j.Spec.Cluster
}

func isSameStart(a, b framework.FlinkJob) bool { return a.ID == b.ID && a.Restores == b.Restores }

// prove waits for the answer to the last request. The tasks that run then must show each key, and fire each timer and window that
// was pending. If other tasks take their place, as after a version that fails late, the proof begins again.
func (j *blindJob) prove(t *testing.T) {
	output := blind.NewOutput(j.env.Path(t, j.Output))
	var goal, laterCommits int
	j.await(t, "each key, timer and window", func(ctx context.Context) error {
		if err := j.readAnswer(ctx, t); err != nil {
			return err
		}
		f, err := framework.ReadFlink(ctx, http.DefaultClient, j.Status)
		if err != nil || !f.Running {
			return framework.Unless(false, err, "Flink says %+v", f)
		}
		isNewStart, rows := goal == 0 || !isSameStart(f, j.flink), output.Rows()
		j.flink = f
		framework.Must(t, output.Update())
		if isNewStart {
			goal, laterCommits = output.Rows()+blind.Keys, 0
		} else if areDue := rows > goal+2*blind.Keys; areDue && output.Rows() > rows {
			laterCommits++
		}
		err = output.CheckComplete(goal)
		if err != nil && laterCommits >= lostAfterCommits {
			t.Fatalf("the job is at row %d, but:\n%v", output.Rows(), err)
		}
		return err
	})
}

// way says from which kind of snapshot Flink has started the present tasks.
func (j *blindJob) way(t *testing.T) string {
	if strings.Contains(j.flink.Restored, "/chk-") {
		return atCheckpoint
	}
	switch metadata, err := j.readMetadata(t, j.flink.Restored); {
	case err != nil:
		return fmt.Sprintf("snapshot %q", j.flink.Restored)
	case metadata.IsNative():
		return "native savepoint"
	}
	return "canonical savepoint"
}

func (j *blindJob) readMetadata(t *testing.T, snapshot string) (blind.Metadata, error) {
	return os.ReadFile(filepath.Join(j.env.Path(t, snapshot), "_metadata"))
}

// checkpointAfter returns the newest checkpoint, as soon as its number is higher than another.
func (j *blindJob) checkpointAfter(t *testing.T, other int64) (metadata blind.Metadata, number int64) {
	j.await(t, "a checkpoint", func(ctx context.Context) error {
		var checkpoints struct {
			Latest struct {
				Completed struct {
					ID   int64
					Path string `json:"external_path"`
				}
			}
		}
		err := framework.GetJSON(ctx, http.DefaultClient, j.Status.Links.FlinkUI+"/jobs/"+j.flink.ID+"/checkpoints", &checkpoints)
		if number = checkpoints.Latest.Completed.ID; err == nil {
			metadata, err = j.readMetadata(t, checkpoints.Latest.Completed.Path)
		}
		return framework.Unless(number > other, err, "the newest is %d", number)
	})
	return metadata, number
}

// waitLarge waits until the state is large enough to switch at a checkpoint.
func (j *blindJob) waitLarge(t *testing.T) {
	j.await(t, "a checkpoint above 64 MiB", func(ctx context.Context) error {
		f, err := framework.ReadFlink(ctx, http.DefaultClient, j.Status)
		return framework.Unless(f.StateBytes > 64<<20, err, "Flink says %+v", f)
	})
}

// configuration is what the job's Flink has in place of its defaults.
func (j *blindJob) configuration(t *testing.T) map[string]string {
	var entries []struct{ Key, Value string }
	j.await(t, "Flink's configuration", func(ctx context.Context) error {
		return framework.GetJSON(ctx, http.DefaultClient, j.Status.Links.FlinkUI+"/jobmanager/config", &entries)
	})
	values := map[string]string{}
	for _, e := range entries {
		values[e.Key] = e.Value
	}
	return values
}
