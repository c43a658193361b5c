package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"time"

	"connectrpc.com/connect/v2"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/joblog"
	"github.com/waterwheel-io/waterwheel/internal/printable"
	"github.com/waterwheel-io/waterwheel/internal/trial"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// Limits of logs and pages, beside those of internal/joblog.
const (
	defaultTail     = 1000
	logsPerCluster  = 32 // at once
	logsPerCaller   = 8
	pagesPerCluster = 8
	pagesPerCaller  = 6
	agentAnswers    = 13 * time.Second // until the head of an answer; the command line waits 15 s for the hub
	logHeartbeat    = 20 * time.Second
	logStall        = time.Minute // a client that takes no message for so long is cut off
	agentText       = 1 << 10     // bytes of a sentence of an agent
)

// AgentCaller sends a call to a cluster's agent: see session.Server.Call.
type AgentCaller func(ctx context.Context, clusterUID string, call *agentv1.Call) (next func() (*agentv1.AnswerRequest, error), err error)

// inspector implements InspectService, GraphService, TryService and DiscoverService.
type inspector struct {
	*service
	logs, pages, graphs *slots
	tries               *slots // for each Flink, in place of each cluster
	links               *links
}

func newInspector(s *service) *inspector {
	return &inspector{
		service: s, links: newLinks(), tries: newSlots(trial.AtOnce, triesPerCaller),
		logs: newSlots(logsPerCluster, logsPerCaller), pages: newSlots(pagesPerCluster, pagesPerCaller), graphs: newSlots(graphsPerCluster, graphsPerCaller),
	}
}

// target is a job, and the cluster whose agent has it.
type target struct {
	job     store.Job
	cluster store.Cluster
}

func (s *inspector) target(tenant, name string) (target, error) {
	view := s.cfg.Store.View()
	job, err := s.namedJob(&view, tenant, name)
	if err != nil {
		return target{}, err
	}
	at, _ := view.Assignment(job.UID)
	cluster, ok := view.Cluster(at.ClusterUID)
	if !ok || s.cfg.CallAgent == nil {
		return target{}, Refusal{Kind: State, Text: fmt.Sprintf("job %s is in no cluster: see `waterwheel why %[1]s`", name)}
	}

	return target{job, cluster}, nil
}

// record writes the audit record. It comes before the first byte for the caller.
func (s *inspector) record(ctx context.Context, t target, verb, detail string) error {
	return s.cfg.Store.Record(ctx, store.Audit{Who: whoIs(ctx), Verb: verb, Object: t.job.Tenant + "/" + t.job.Name, Detail: detail})
}

// ask calls an agent, and waits for the head of its answer. next gives the other parts, and then io.EOF. end ends ctx.
func (s *inspector) ask(ctx context.Context, end context.CancelCauseFunc, t target, call *agentv1.Call) (head *agentv1.AnswerRequest, next func() (*agentv1.AnswerRequest, error), err error) {
	name := t.cluster.Name
	call.SetJobUid(t.job.UID)
	receive, err := s.cfg.CallAgent(ctx, t.cluster.UID, call)
	switch {
	case errors.Is(err, feed.ErrNoCalls):
		return nil, nil, Refusal{Kind: State, Text: fmt.Sprintf("the agent of cluster %s is too old to give logs, graphs or Flink's UI: its owner has to upgrade it", name)}
	case err != nil:
		return nil, nil, failure(connect.CodeUnavailable, "the agent of cluster %s is not connected: see `waterwheel get clusters`", name)
	}
	next = func() (*agentv1.AnswerRequest, error) {
		part, err := receive()
		switch {
		case ctx.Err() != nil:
			return nil, context.Cause(ctx)
		case errors.Is(err, io.EOF):
			return nil, err
		case err != nil:
			return nil, failure(connect.CodeUnavailable, "the connection to the agent of cluster %s has ended: try again", name)
		case part.HasFailure():
			return nil, agentFailure(t, part.GetFailure())
		}

		return part, nil
	}
	late := time.AfterFunc(agentAnswers, func() {
		end(failure(connect.CodeUnavailable, "the agent of cluster %s did not answer within %s: try again", name, agentAnswers))
	})
	defer late.Stop()
	if head, err = next(); errors.Is(err, io.EOF) || err == nil && !isHead(head) {
		err = failure(connect.CodeUnavailable, "the agent of cluster %s gave no answer: try again", name)
	}

	return head, next, err
}

func isHead(part *agentv1.AnswerRequest) bool {
	return part.HasLog() || part.HasPage() || part.HasGraph() || part.HasProgress()
}

func failure(code connect.Code, format string, args ...any) error {
	return connect.NewError(code, fmt.Sprintf(format, args...))
}

// agentFailure puts the job's name into advice, since the agent may not know it.
func agentFailure(t target, f *agentv1.Failure) error {
	code := connect.CodeUnavailable
	switch f.GetKind() {
	case agentv1.FailureKind_FAILURE_KIND_STATE:
		code = connect.CodeFailedPrecondition
	case agentv1.FailureKind_FAILURE_KIND_PATH:
		code = connect.CodePermissionDenied
	case agentv1.FailureKind_FAILURE_KIND_UNSPECIFIED:
	}

	return failure(code, "cluster %s: %s", t.cluster.Name, strings.ReplaceAll(sentenceOf(f.GetText()), " JOB`", " "+t.job.Name+"`"))
}

// sentenceOf bounds a text of an agent, and makes it safe to print.
func sentenceOf(text string) string { return printable.Line(text[:min(len(text), agentText)]) }

var runName = regexp.MustCompile(`^t\d{1,10}/r\d{1,10}$`)

func logQuery(req *adminv1.StreamLogsRequest) (*agentv1.LogQuery, error) {
	var faults []flink.Fault
	tail := req.GetTailLines()
	if tail < -1 || tail > joblog.MaxTail {
		faults = append(faults, flink.Fault{Field: "tailLines", Value: fmt.Sprint(tail), Remedy: fmt.Sprintf("must be at most %d, or -1 for none", joblog.MaxTail)})
	}
	if n := req.GetTaskManager(); n < joblog.All {
		faults = append(faults, flink.Fault{Field: "taskManager", Value: fmt.Sprint(n), Remedy: "must be its number from 1, 0 for the JobManager, or -1 for all processes"})
	}
	if req.GetFollow() && req.GetPrevious() {
		faults = append(faults, flink.Fault{Field: "follow", Value: "true", Remedy: "cannot be set with previous: that process has ended"})
	}
	if run := req.GetRun(); run != "" && !runName.MatchString(run) {
		faults = append(faults, flink.Fault{Field: "run", Value: fmt.Sprintf("%.40s", run), Remedy: "must be the name of a run, such as t1/r4"})
	}
	if id := req.GetProcessId(); len(id) > flink.MaxProcessID {
		faults = append(faults, flink.Fault{Field: "processId", Value: fmt.Sprintf("%.40s", id), Remedy: fmt.Sprintf("must have at most %d bytes", flink.MaxProcessID)})
	}
	if len(faults) > 0 {
		return nil, Refusal{Kind: Invalid, Text: summary(faults), Faults: faults}
	}
	if tail == 0 {
		tail = defaultTail
	}

	return agentv1.LogQuery_builder{
		TaskManager: req.GetTaskManager(), Follow: req.GetFollow(), Previous: req.GetPrevious(), TailLines: max(tail, 0),
		Run: req.GetRun(), ProcessId: req.GetProcessId(),
	}.Build(), nil
}

// StreamLogs implements InspectService.
func (s *inspector) StreamLogs(ctx context.Context, req *adminv1.StreamLogsRequest, stream adminv1connect.InspectServiceStreamLogsServerStream) error {
	query, err := logQuery(req)
	if err != nil {
		return err
	}
	t, err := s.target(req.GetTenant(), req.GetName())
	if err != nil {
		return err
	}
	release, _ := s.logs.try(t.cluster.UID, whoIs(ctx))
	if release == nil {
		return failure(connect.CodeResourceExhausted, "too many logs are open: at most %d for a caller, and %d for a cluster; close one", logsPerCaller, logsPerCluster)
	}
	defer release()
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	defer time.AfterFunc(joblog.MaxTime, func() { end(errLogLimit) }).Stop()
	head, next, err := s.ask(ctx, end, t, agentv1.Call_builder{Logs: query}.Build())
	if err != nil {
		return err
	}
	h := head.GetLog()
	source := adminv1.LogSource_builder{
		Cluster: t.cluster.Name, Run: sentenceOf(h.GetRun()), Process: sentenceOf(h.GetProcess()), TaskManagers: h.GetTaskManagers(), Note: sentenceOf(h.GetNote()),
	}.Build()
	if err := s.record(ctx, t, "job.logs", fmt.Sprintf("%.40s of run %.20s", source.GetProcess(), source.GetRun())); err != nil {
		return err
	}
	patient := patiently(ctx, stream.Send)
	send := func(m adminv1.StreamLogsResponse_builder) error { return patient(m.Build()) }
	if err := send(adminv1.StreamLogsResponse_builder{Source: source}); err != nil {
		return err
	}
	defer every(logHeartbeat, func() error { return send(adminv1.StreamLogsResponse_builder{}) })()
	err = passLines(next, send)
	if errors.Is(err, errLogLimit) {
		return send(adminv1.StreamLogsResponse_builder{End: err.Error()})
	}

	return err
}

var errLogLimit = fmt.Errorf("a log ends after %.0f minutes or %d MiB: open it again", joblog.MaxTime.Minutes(), joblog.MaxBytes>>20)

func passLines(next func() (*agentv1.AnswerRequest, error), send func(adminv1.StreamLogsResponse_builder) error) error {
	for passed := 0; passed < joblog.MaxBytes; {
		part, err := next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if part.HasEnd() {
			return send(adminv1.StreamLogsResponse_builder{End: sentenceOf(part.GetEnd())})
		}
		var m adminv1.StreamLogsResponse_builder
		for line := range strings.Lines(string(part.GetData())) {
			m.Lines = append(m.Lines, printable.Line(strings.TrimSuffix(line, "\n")))
		}
		if err := send(m); err != nil {
			return err
		}
		passed += len(part.GetData())
	}

	return errLogLimit
}

// patiently sends from any goroutine. Each message gets a deadline of its own, in place of the server's for a whole request.
func patiently[M any](ctx context.Context, send func(M) error) func(M) error {
	turn := make(chan struct{}, 1) // no mutex: a slow client can hold it for a minute

	return func(m M) error {
		turn <- struct{}{}
		defer func() { <-turn }()
		if err := extend(ctx, logStall); err != nil {
			return err
		}

		return send(m)
	}
}

// around serves the links to Flink's UI, and passes all else on to the API.
func (s *inspector) around(api http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case strings.HasPrefix(r.URL.Path, FlinkLinks):
			s.serveLink(w, r)
		case r.URL.Path == adminv1connect.InspectServiceStreamLogsProcedure, strings.HasPrefix(r.URL.Path, "/"+adminv1connect.TryServiceName+"/"),
			strings.HasPrefix(r.URL.Path, "/"+adminv1connect.DiscoverServiceName+"/"):
			api.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), deadlinesKey{}, http.NewResponseController(w))))
		default:
			api.ServeHTTP(w, r)
		}
	})
}
