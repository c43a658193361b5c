package flinkrest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"syscall"

	"github.com/waterwheel-io/waterwheel/agent/launcher"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// jarID names the program's jar: its file name in the JobManager's upload directory.
const jarID = "job.jar"

type programBody struct {
	EntryClass  string   `json:"entryClass,omitempty"`
	Args        []string `json:"programArgsList,omitempty"`
	Parallelism int32    `json:"parallelism,omitempty"`

	JobID         string `json:"jobId,omitempty"`
	SavepointPath string `json:"savepointPath,omitempty"`

	AllowNonRestoredState bool `json:"allowNonRestoredState,omitempty"`

	Settings map[string]string `json:"flinkConfiguration,omitempty"`

	jar string // whose class it is, or that the launcher runs; empty: the run's only one
}

// bodyOf has a class of the launcher's jar run the program.
func bodyOf(class string, p flink.Program) programBody {
	b := programBody{EntryClass: launcher.Package + "." + class, Parallelism: p.Parallelism}
	if p.Seat != nil {
		b.jar, b.Settings, p.Args = p.Seat.Jar, p.Seat.Settings, p.Seat.Args(p.Args)
	}
	b.Args, b.Settings = append([]string{p.EntryClass}, p.Args...), withConsent(b.Settings, p)
	if p.KeyGroups > 0 {
		b.Settings[keyKeyGroups] = fmt.Sprint(p.KeyGroups)
	}
	if p.Files != "" {
		b.Settings[keyFiles] = p.Files
	}
	if p.Returns {
		b.Settings[keyReturns] = "true"
	}
	if p.Claims != "" {
		b.Settings[keyClaims] = "true"
	}
	if p.Edit {
		b.Settings[keyNewVersion] = "true"
	}
	if p.Edit && !p.Unchecked && p.EntryClass == flink.SQLRunner {
		b.Settings[keyEdit] = "true"
	}
	return b
}

// path is that of Flink's call to run the program, or to plan its job.
func (b programBody) path(how string) string { return "/jars/" + cmp.Or(b.jar, jarID) + "/" + how }

// direct has Flink run the program itself: main() ends when it has handed in its job. So it is in runs of an older agent,
// which have no launcher.
func (b programBody) direct() programBody {
	b.EntryClass, b.Args = b.Args[0], b.Args[1:]
	return b
}

// Plan runs main() up to its first execute() and starts none of its jobs. It returns what the job would consist of, and which
// state of the snapshot it could not take. A definite no is a *flink.Refusal of kind RefusedProgram or RefusedJar. If the
// program can run, Plan also warms up the run.
func (c *Client) Plan(ctx context.Context, endpoint string, p flink.Program, snapshot string) (flink.Graph, error) {
	if err := cmp.Or(c.canDownload(ctx, endpoint, p), c.canSeek(ctx, endpoint, p)); err != nil {
		return flink.Graph{}, err
	}
	var answer planAnswer
	err := c.plan(ctx, endpoint, p, snapshot, &answer)
	if r := refusal(err); r != nil {
		return flink.Graph{}, r
	}
	if err != nil {
		return flink.Graph{}, cutOff("check the program", err)
	}
	if p.Seat == nil && !p.ShowsSeek { // else it has long been warm, and has no slots to spare
		c.warmUp(ctx, endpoint, p)
	}
	var graph flink.Graph
	if snapshot != "" || p.ComparesRun && !p.Unchecked {
		graph = c.compared(ctx, answer.Plan.Name)
	}
	graph.Vertices, graph.Options = answer.vertices(), c.compareOptions(ctx, endpoint, p, snapshot)
	if snapshot != "" || p.EntryClass == flink.SQLRunner || p.ShowsSeek { // else the name is the program's own
		graph.Report, graph.Unproven = report(answer.Plan.Name)
		graph.Verdict = readVerdict(answer.Plan.Name)
	}
	if p.ShowsSeek {
		graph.Shown = readShown(answer.Plan.Name)
	}
	if p.Claims != "" {
		graph.Claims = checkedClaims(answer.Plan.Name)
	}
	if p.Unchecked {
		graph.Vertices = nil // they are those of the answer
	}
	return graph, nil
}

func (c *Client) plan(ctx context.Context, endpoint string, p flink.Program, snapshot string, answer *planAnswer) error {
	if p.Unchecked {
		body := bodyOf("CheckSetup", p)
		body.Args = []string{snapshot, p.EntryClass}
		if err := c.call(ctx, c.program, http.MethodPost, endpoint, body.path("plan"), body, answer); !missing(err, body.EntryClass) {
			return err
		}
		return nil // an older agent started this Flink
	}
	if snapshot != "" {
		body := bodyOf("CheckState", p)
		body.Args = append([]string{snapshot}, body.Args...)
		err := c.call(ctx, c.program, http.MethodPost, endpoint, body.path("plan"), body, answer)
		if !missing(err, body.EntryClass) { // an older agent started this run
			return err
		}
	}
	return c.run(ctx, endpoint, "plan", bodyOf("Check", p), answer)
}

// canDownload refuses a program whose shared Flink would run it without the jars to download.
func (c *Client) canDownload(ctx context.Context, endpoint string, p flink.Program) error {
	if p.Seat == nil || !p.Fetched {
		return nil
	}
	err := c.tool(ctx, c.program, endpoint, "Shared", nil, new(any))
	if errors.Is(err, ErrNoTools) {
		const why = "an older agent started this shared Flink, so it cannot download jars: set another name in spec.shareWith"
		return &flink.Refusal{Kind: flink.RefusedJar, Cause: flink.Cause{Message: why}}
	}
	return err
}

// keyEdit is the option by which the SQL runner learns of flink.Program.Edit. An older one ignores it.
const keyEdit = "waterwheel.check-of-edit"

// keyNewVersion tells the launcher the same, also where spec.check is never.
const keyNewVersion = "waterwheel.new-version"

// keyReturns is the option by which the launcher learns of flink.Program.Returns.
const keyReturns = "waterwheel.check-of-return"

// keyKeyGroups is the option by which the launcher learns of flink.Program.KeyGroups.
const keyKeyGroups = "waterwheel.key-groups"

// run has the JobManager run main() of a class of the program's or the launcher's jar.
func (c *Client) run(ctx context.Context, endpoint, how string, body programBody, answer any) error {
	err := c.call(ctx, c.program, http.MethodPost, endpoint, body.path(how), body, answer)
	if missing(err, body.EntryClass) {
		err = c.call(ctx, c.program, http.MethodPost, endpoint, body.path(how), body.direct(), answer)
	}
	return err
}

// Submit starts the job under the submission's id. nil means no more than "look
// for the id": also an id that the JobManager knows already. A refusal too may come with the job running. So may an error: that
// the state storage does not answer, for one, to which the JobManager writes the job before it starts it.
func (c *Client) Submit(ctx context.Context, endpoint string, s flink.Submission) error {
	if err := cmp.Or(c.canDownload(ctx, endpoint, s.Program), c.canSeek(ctx, endpoint, s.Program)); err != nil {
		return err
	}
	if err := c.refuseRowsInFlight(ctx, endpoint, s); err != nil {
		return err
	}
	class := "Launcher"
	if s.Seat != nil {
		class = "Shared"
	} else if s.Again {
		class = "Again"
	}
	body := bodyOf(class, s.Program)
	body.JobID, body.SavepointPath, body.AllowNonRestoredState = s.JobID, s.SnapshotPath, s.AllowNonRestoredState
	var answer struct {
		JobID string `json:"jobid"`
	}
	err := c.run(ctx, endpoint, "run", body, &answer)
	switch {
	case err == nil && answer.JobID != s.JobID:
		return fmt.Errorf("submit the job: the JobManager answered with job %q instead of %q", failure.OneLine(answer.JobID), s.JobID)
	case err == nil || knowsJob(err):
		return nil
	}
	if open := openClaims(err); open != nil && s.Claims != "" {
		return &flink.OpenClaimsError{Claims: *open}
	}
	if r := cmp.Or(stateRefusal(err), refusal(err)); r != nil {
		return r
	}
	return cutOff("submit the job", err)
}

// Stop triggers a stop with a savepoint below directory. The same trigger id
// gives the same savepoint, or the same failure, for ever.
func (c *Client) Stop(ctx context.Context, endpoint, jobID, triggerID, directory string) error {
	body := map[string]any{"targetDirectory": directory, "drain": false, "triggerId": triggerID}
	return wrap("stop with savepoint", c.stop(ctx, endpoint, jobID, triggerID, body))
}

// StopNative is Stop with a savepoint in the format of the job's state backend.
func (c *Client) StopNative(ctx context.Context, endpoint, jobID, triggerID, directory string) error {
	body := map[string]any{"targetDirectory": directory, "drain": false, "triggerId": triggerID, "formatType": "NATIVE"}
	return wrap("stop with savepoint", c.stop(ctx, endpoint, jobID, triggerID, body))
}

// savepoint triggers a savepoint, in the format that the job's state backend can write.
func (c *Client) savepoint(ctx context.Context, endpoint, jobID, path, triggerID string, body map[string]any) error {
	if c.onlyNative(ctx, endpoint, jobID) {
		body["formatType"] = "NATIVE"
	}
	var answer struct {
		Request string `json:"request-id"`
	}
	err := c.call(ctx, c.timeout, http.MethodPost, endpoint, jobPath(jobID, path), body, &answer)
	if err == nil && !strings.EqualFold(answer.Request, triggerID) {
		err = fmt.Errorf("the JobManager answered with trigger %q instead of %q", failure.OneLine(answer.Request), triggerID)
	}
	return err
}

// onlyNative reports whether a job's state backend cannot write the savepoints that each backend reads, which Flink makes
// unless it is told otherwise: the stop would fail, and restart the job. The job is asked, since its program may choose the
// backend. Without an answer it is taken for one that can.
func (c *Client) onlyNative(ctx context.Context, endpoint, jobID string) bool {
	var a checkpointingAnswer
	err := c.get(ctx, endpoint, jobPath(jobID, "/checkpoints/config"), &a)
	return err == nil && a.StateBackend == "ForStStateBackend"
}

// Cancel cancels the job. A job that is terminal already is not an error.
func (c *Client) Cancel(ctx context.Context, endpoint, jobID string) error {
	err := c.call(ctx, c.timeout, http.MethodPatch, endpoint, jobPath(jobID, "?mode=cancel"), nil, nil)
	if status(err) == http.StatusConflict {
		return nil
	}
	return wrap("cancel", err)
}

// cutOff is the error of a request that has the JobManager run main(). One whose answer does not come to its end mostly
// means that the program ended the JobManager.
func cutOff(what string, err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET) {
		return fmt.Errorf("%s: the JobManager exited while it ran main(), for example because the program called System.exit: %w", what, err)
	}
	return wrap(what, err)
}

func wrap(what string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", what, err)
}

// refusal reads a definite no out of an answer, nil when it is none: no answer, a
// JobManager that is not ready, a failure that may pass, or one that is not known.
func refusal(err error) *flink.Refusal {
	e, ok := errors.AsType[*answerError](err)
	if !ok || e.Status == http.StatusServiceUnavailable || len(e.Chain) == 0 {
		return nil
	}
	v := failure.Classify(e.Chain, failure.AtStart)
	if v.Kind != failure.Permanent {
		return nil
	}
	kind := flink.RefusedProgram
	if v.ID == "jar-missing" || v.ID == "jar-not-fetched" {
		kind = flink.RefusedJar
	}
	return &flink.Refusal{Kind: kind, Cause: *e.Thrown()}
}

// knowsJob reports whether the JobManager refused the id because it has, or had, a job of it.
func knowsJob(err error) bool {
	e, ok := errors.AsType[*answerError](err)
	return ok && slices.ContainsFunc(e.Chain, func(l failure.Link) bool {
		return strings.HasSuffix(l.Class, ".DuplicateJobSubmissionException") || strings.HasSuffix(l.Class, ".DuplicateApplicationSubmissionException")
	})
}
