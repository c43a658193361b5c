package flinkrest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// Archived reads from this host how a run's job ended, once its JobManager is gone. Flink writes the final answers of its
// REST interface into dir before it deletes any checkpoint of the job. A JobManager that was killed before that may have
// logged that the job finished. Job stays nil if the job did not end.
func (c *Client) Archived(ctx context.Context, dir, log string, q flink.RESTQuery) flink.REST {
	r, err := fromArchive(ctx, dir, q)
	if err != nil {
		r.Err = failure.OneLine(fmt.Sprintf("read how the job ended: %v", err))
	}
	if r.Job == nil && finishedBy(log, q.JobID) {
		r.Job = &flink.JobObserved{ID: q.JobID, State: flink.JobFinished}
	}
	r.Archived, r.TriggerGone = r.Job != nil, q.TriggerID != ""
	if r.Archived {
		r.Program = c.recorded(ctx, filepath.Join(dir, q.JobID+".main"))
	}
	return r
}

func fromArchive(ctx context.Context, dir string, q flink.RESTQuery) (flink.REST, error) {
	path, err := archiveOf(ctx, dir, q.JobID)
	if err != nil || path == "" {
		return flink.REST{}, err
	}
	f, err := os.Open(path)
	if err != nil {
		return flink.REST{}, err
	}
	defer f.Close()
	job, _, err := archived(f, q.JobID)
	return flink.REST{Job: job}, err
}

// recorded reads what the launcher wrote down of main(); nil when the run has no launcher.
func (c *Client) recorded(ctx context.Context, file string) *flink.Main {
	var a mainAnswer
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		err = json.Unmarshal(text, &a)
	}
	if err != nil {
		c.log.WarnContext(ctx, "what became of main() cannot be read", "err", err)
		return &flink.Main{}
	}
	return a.observed()
}

// maxTail is how much of the end of a log is read. What a JobManager logs after the end of its job is much less.
const maxTail = 1 << 20

// finishedBy reports whether a JobManager's log says that the job finished. A log that cannot be read does not.
func finishedBy(log, jobID string) bool {
	f, err := os.Open(log)
	if err != nil {
		return false
	}
	defer f.Close()
	if st, err := f.Stat(); err == nil && st.Size() > maxTail {
		if _, err := f.Seek(-maxTail, io.SeekEnd); err != nil {
			return false
		}
	}
	tail, err := io.ReadAll(io.LimitReader(f, maxTail))
	if err != nil {
		return false
	}
	for line := range strings.Lines(string(tail)) {
		_, change, ok := strings.Cut(line, "("+jobID+") switched from state ")
		if ok && strings.HasSuffix(strings.TrimSpace(change), " to "+flink.JobFinished+".") {
			return true
		}
	}
	return false
}

// archiveOf finds the file that is named after a job. Flink 1.20 writes it into the directory, 2.3 some levels below it.
func archiveOf(ctx context.Context, dir, jobID string) (string, error) {
	found := ""
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case e.Type().IsRegular() && e.Name() == jobID:
			found = path
			return fs.SkipAll
		}
		return nil
	})
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil // Flink creates the directory for the first job that ends
	}
	return found, err
}

// archived turns Flink's archive of a job into what its JobManager would have answered. An archive that is cut off says
// what stands in its whole entries: the JobManager ended while it wrote, and has deleted nothing.
func archived(from io.Reader, jobID string) (*flink.JobObserved, *flink.Main, error) {
	a := archiveAnswer{jobID: jobID}
	err := a.read(json.NewDecoder(from))
	if a.main == nil {
		return a.job(), nil, err
	}
	return a.job(), a.main.observed(), err
}

// archiveAnswer is what an archive says of one job, as far as decisions need it.
type archiveAnswer struct {
	jobID       string
	jobs        jobsAnswer
	vertices    verticesAnswer
	checkpoints *checkpointsAnswer
	exceptions  exceptionsAnswer
	main        *mainAnswer // only the launcher's tool tells it
}

// read goes through {"archive":[{"path":…,"json":…},…]} entry by entry: the archive of a large job has many megabytes.
func (a *archiveAnswer) read(d *json.Decoder) error {
	for range 3 { // the opening brace, the key, and the opening bracket
		if _, err := d.Token(); err != nil {
			return err
		}
	}
	for d.More() {
		var entry struct{ Path, JSON string }
		if err := d.Decode(&entry); err != nil {
			return err
		}
		if err := a.take(entry.Path, entry.JSON); err != nil {
			return fmt.Errorf("%s: %w", entry.Path, err)
		}
	}
	_, err := d.Token()
	return err
}

func (a *archiveAnswer) take(path, text string) error {
	switch path {
	case "/jobs/overview":
		return json.Unmarshal([]byte(text), &a.jobs)
	case jobPath(a.jobID, ""):
		return json.Unmarshal([]byte(text), &a.vertices)
	case jobPath(a.jobID, "/exceptions"):
		return json.Unmarshal([]byte(text), &a.exceptions)
	case jobPath(a.jobID, "/checkpoints"):
		a.checkpoints = new(checkpointsAnswer)
		return json.Unmarshal([]byte(text), a.checkpoints)
	case "/main":
		a.main = new(mainAnswer)
		return json.Unmarshal([]byte(text), a.main)
	}
	return nil
}

// job is the job as its JobManager knew it last; nil when the archive does not tell its final state.
func (a *archiveAnswer) job() *flink.JobObserved {
	for _, j := range a.jobs.Jobs {
		if j.ID != a.jobID || !flink.JobTerminal(j.State) {
			continue
		}
		job := j.observed()
		job.Parallelism = a.vertices.parallelism()
		if c := a.checkpoints; c != nil {
			job.Latest, job.Restored, job.Completed = c.latest(), c.restored(), c.Counts.Completed
		}
		job.Unread = a.checkpoints == nil && job.State != flink.JobFinished // one that is finished leaves none
		if job.State == flink.JobFailed {
			job.Cause = a.exceptions.newest(verticesAnswer{})
		}
		return job
	}
	return nil
}
