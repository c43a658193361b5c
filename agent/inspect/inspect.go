package inspect

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"golang.org/x/time/rate"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/diagnose"
	"github.com/waterwheel-io/waterwheel/flink/secret"
	"github.com/waterwheel-io/waterwheel/internal/joblog"
	"github.com/waterwheel-io/waterwheel/internal/printable"
	"github.com/waterwheel-io/waterwheel/internal/trial"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

const (
	// logRate is the bytes of all logs together in a second. Masking them must leave the CPU to the jobs' loops.
	logRate = 2 << 20
	// maxData is the bytes of one part of an answer.
	maxData = 64 << 10
)

// Config of an Inspector. The funcs are called from many goroutines.
type Config struct {
	// NoLogs and NoUI say why the owner does not allow them; empty: they are allowed.
	NoLogs, NoUI string
	// Current is the run that a job's status describes.
	Current func(uid string) flink.Run
	// Logs lists those of a job, or of a shared Flink.
	Logs func(ctx context.Context, uid string) ([]joblog.Log, error)
	// Page sends a GET request to a JobManager.
	Page    func(ctx context.Context, endpoint, path string) (status int, contentType string, body []byte, err error)
	Secrets Secrets
	// Graph is that of a job, after mask has changed its texts; without steps: it is not measured. nil: no job is.
	Graph func(uid string, mask func(string) string) diagnose.Graph
	// NoNames says why the owner keeps the names of operators and tables in the cluster; empty: they may leave.
	NoNames string
	// Alias replaces the id of each vertex in a graph. nil: the ids may leave.
	Alias func(id string) string
	Tries Tries
}

// Secrets masks the values of jobs' secrets: see redact.Guard.
type Secrets interface {
	// Learn asks a run for its secrets. told: its JobManager has answered. enough: no secret of its spec is unknown.
	Learn(ctx context.Context, uid string, spec flink.Spec, r flink.RunObserved) (told, enough bool)
	Mask(uid, text string) string
}

// Inspector answers calls. Its methods may be called from many goroutines.
type Inspector struct {
	cfg   Config
	pace  *rate.Limiter
	fresh chan struct{} // size 1: a run has secrets to learn

	mu   sync.Mutex // guards jobs, and what is in them
	jobs map[string]*job
}

// job is what its loop saw last.
type job struct {
	uid, name  string
	tenant     string
	isForTries bool
	policy     flink.Policy // of the owner; nil: it is not known
	spec       flink.Spec
	runs       []flink.RunObserved
	shared     string      // uid of the shared Flink that it was in last; empty: none
	learned    []flink.Run // Flinks that have told its secrets, oldest first
	due        bool        // one that answers has not
}

// New makes an Inspector.
func New(cfg Config) *Inspector {
	return &Inspector{cfg: cfg, pace: rate.NewLimiter(logRate, logRate), fresh: make(chan struct{}, 1), jobs: map[string]*job{}}
}

// flinkOf is the run that has the processes of a job's run.
func flinkOf(r flink.RunObserved) flink.Run {
	if r.Shared != nil {
		return r.Shared.Flink
	}
	return r.Run
}

// Saw takes what a job's loop has observed. Only such jobs are served, until Forget.
func (in *Inspector) Saw(o flink.Order, runs []flink.RunObserved) {
	in.mu.Lock()
	defer in.mu.Unlock()
	j := in.jobs[o.UID]
	if j == nil {
		j = &job{uid: o.UID}
		in.jobs[o.UID] = j
	}
	j.name, j.spec, j.runs = o.Name, o.Spec, slices.Clone(runs)
	j.tenant, j.isForTries = o.Tenant, trial.IsMarked(o.Annotations)
	for _, r := range runs {
		if r.Shared != nil {
			j.shared = r.Shared.Flink.UID
		}
		j.due = j.due || in.cfg.NoLogs == "" && r.REST.JobsListed && !slices.Contains(j.learned, flinkOf(r))
	}
	if j.due {
		select {
		case in.fresh <- struct{}{}:
		default:
		}
	}
}

// Governs takes the owner's policy for a job that Saw has taken. The statements of a try are held to it.
func (in *Inspector) Governs(uid string, p flink.Policy) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if j := in.jobs[uid]; j != nil {
		j.policy = p
	}
}

// Forget drops a job that is not here any more.
func (in *Inspector) Forget(uid string) {
	in.mu.Lock()
	defer in.mu.Unlock()
	delete(in.jobs, uid)
}

// find gives copies of the jobs that fit.
func (in *Inspector) find(fits func(*job) bool) (found []job) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for _, j := range in.jobs {
		if fits(j) {
			found = append(found, *j)
		}
	}
	return found
}

// current is the job's run that its status describes, or else its newest.
func (in *Inspector) current(j job) flink.RunObserved {
	want := in.cfg.Current(j.uid)
	if i := slices.IndexFunc(j.runs, func(r flink.RunObserved) bool { return r.Run == want }); i >= 0 {
		return j.runs[i]
	}
	if len(j.runs) == 0 {
		return flink.RunObserved{}
	}
	return j.runs[len(j.runs)-1]
}

// refusal is a failure that does not pass by itself.
type refusal struct {
	kind agentv1.FailureKind
	text string
}

func (r refusal) Error() string { return r.text }

func refuse(format string, args ...any) error {
	return refusal{agentv1.FailureKind_FAILURE_KIND_STATE, fmt.Sprintf(format, args...)}
}

type sender func(agentv1.AnswerRequest_builder) error

// Answer answers one call, if only with a failure.
func (in *Inspector) Answer(ctx context.Context, call *agentv1.Call, to func(*agentv1.AnswerRequest) error) {
	send := func(part agentv1.AnswerRequest_builder) error { return to(part.Build()) }
	err := in.answer(ctx, call, send)
	if err == nil || ctx.Err() != nil {
		return
	}
	r, _ := errors.AsType[refusal](err)
	text := printable.Line(secret.Mask(in.cfg.Secrets.Mask(call.GetJobUid(), err.Error())))
	_ = send(agentv1.AnswerRequest_builder{Failure: agentv1.Failure_builder{Kind: r.kind, Text: text}.Build()}) // the reader is gone
}

func (in *Inspector) answer(ctx context.Context, call *agentv1.Call, send sender) error {
	switch {
	case call.HasLogs() && in.cfg.NoLogs != "":
		return refuse("%s", in.cfg.NoLogs)
	case call.HasFlinkPath() && in.cfg.NoUI != "":
		return refuse("%s", in.cfg.NoUI)
	case call.HasTry() && in.cfg.Tries.Forbidden != "":
		return refuse("%s", in.cfg.Tries.Forbidden)
	case !call.HasWhat():
		return refuse("the agent is too old for this request: its owner has to upgrade it")
	}
	found := in.find(func(j *job) bool { return j.uid == call.GetJobUid() })
	if call.HasGraph() {
		return in.graph(ctx, found, send)
	}
	if len(found) == 0 {
		return refuse("the agent has not started this job: see `waterwheel why JOB`")
	}
	if call.HasLogs() {
		return in.logs(ctx, found[0], call.GetLogs(), send)
	}
	if call.HasTry() {
		return in.try(ctx, found[0], call.GetTry(), send)
	}
	return in.page(ctx, found[0], call.GetFlinkPath(), send)
}
