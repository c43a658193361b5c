package inspect

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/trial"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

const (
	tryEvery       = 250 * time.Millisecond
	tasksRunWithin = time.Minute
	cancelWithin   = 5 * time.Second
)

// trier is the REST side of a JobManager that runs tries: see flinkrest.Client.
type trier interface {
	StartTry(ctx context.Context, endpoint, id string, r trial.Request) error
	TriedJob(ctx context.Context, endpoint, id string) (trial.Job, error)
	TriedTables(ctx context.Context, endpoint, id string) ([]trial.Table, error)
	Cancel(ctx context.Context, endpoint, jobID string) error
}

// Tries is what an Inspector needs to run tries of SQL.
type Tries struct {
	// Forbidden says why the owner allows none; empty: they are allowed.
	Forbidden string
	// Flink is the agent's client of Flink. Without the methods for tries, they are refused.
	Flink any
}

// trying is one try, whose job has an id in the Flink of an order for tries.
type trying struct {
	trial.Request

	flink        trier
	endpoint, id string
	maskText     mask
	maskValue    mask // only the job's secrets: a value that merely looks like one is the user's data
}

func (in *Inspector) try(ctx context.Context, j job, q *agentv1.TryQuery, send sender) error {
	run := in.current(j)
	t := trying{
		SQL: q.GetSql(), Query: q.GetQuery(), Sources: q.GetSources(), Rows: q.GetRows(), Time: q.GetTime().AsDuration(),
		endpoint: run.Endpoint, id: newJobID(), maskValue: func(text string) string { return in.cfg.Secrets.Mask(j.uid, text) },
	}
	if t.flink, _ = in.cfg.Tries.Flink.(trier); t.flink == nil || !j.isForTries || j.policy == nil {
		return refuse("this Flink runs no tries")
	}
	whole := t.Whole(j.spec)
	if faults := slices.Concat(t.Faults(), flink.ValidateTaken(j.tenant, j.name, nil, whole)); len(faults) > 0 {
		return refuse("%s", faults[0])
	}
	if why := (flink.Observed{Policy: j.policy}).ForbidsSpec(whole); why != "" {
		return refuse("%s", why)
	}
	report := func(p *flinkv1.TryProgress) error {
		if err := in.pace.WaitN(ctx, proto.Size(p)); err != nil {
			return err
		}
		return send(agentv1.AnswerRequest_builder{Progress: p})
	}
	err := report(flinkv1.TryProgress_builder{Waiting: "Flink plans the statements"}.Build())
	if err != nil {
		return err
	}
	if t.maskText, err = in.maskOf(ctx, j, flinkOf(run)); err != nil {
		return err
	}
	return t.run(ctx, report)
}

func newJobID() string {
	id := make([]byte, 16)
	_, _ = rand.Read(id) // never fails
	return hex.EncodeToString(id)
}

func (t trying) run(ctx context.Context, report func(*flinkv1.TryProgress) error) error {
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cancelWithin)
		defer cancel()
		_ = t.flink.Cancel(ctx, t.endpoint, t.id) // a job that is missed ends by itself
	}()
	if err := t.flink.StartTry(ctx, t.endpoint, t.id, t.Request); err != nil {
		if r, ok := errors.AsType[*flink.Refusal](err); ok {
			return refuse("%s", &r.Cause)
		}
		return err
	}
	var now trial.Progress
	var told *flinkv1.TryProgress
	for submitted, began := time.Now(), (time.Time{}); told.GetEnd() == ""; {
		if err := t.look(ctx, &now); err != nil {
			return err
		}
		if began.IsZero() && now.Job.Runs {
			began = time.Now()
		}
		if !began.IsZero() {
			now.Ran = time.Since(began)
		} else if time.Since(submitted) > tasksRunWithin {
			return errors.New("the tasks of the try did not start within a minute: try again")
		}
		if next := t.shown(now); !proto.Equal(next, told) {
			if err := report(next); err != nil {
				return err
			}
			told, now.SentBytes = next, now.SentBytes+proto.Size(next)
		}
		if now.Job.Failure != "" {
			return refuse("the statements have failed: %s", now.Job.Failure)
		}
		if told.GetEnd() == "" && !pause(ctx) {
			return ctx.Err()
		}
	}
	return nil
}

func pause(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(tryEvery):
		return true
	}
}

// look asks for the job first, so that the tables of a job that has finished are final.
func (t trying) look(ctx context.Context, p *trial.Progress) (err error) {
	if p.Job, err = t.flink.TriedJob(ctx, t.endpoint, t.id); err == nil {
		p.Tables, err = t.flink.TriedTables(ctx, t.endpoint, t.id)
	}
	if err == nil && len(p.Tables) == 0 {
		return errors.New("the JobManager has lost the try: try again")
	}
	return err
}

// shown is what may leave the cluster of a try's progress.
func (t trying) shown(p trial.Progress) *flinkv1.TryProgress {
	var shown flinkv1.TryProgress_builder
	isCounted := false // a failure is the only reason then
	if p.Job.Failure == "" {
		shown.End = t.End(p)
		isCounted = p.Ran > trial.CountsAfter || shown.End != ""
	}
	for i, table := range p.Tables {
		b := flinkv1.TriedTable_builder{Name: t.maskValue(table.Name), Line: t.Line(table.Line), Changes: table.Changes, More: table.More}
		for _, c := range table.Columns {
			b.Columns = append(b.Columns, flinkv1.TriedColumn_builder{Name: t.maskValue(c.Name), Type: t.maskValue(c.Type)}.Build())
		}
		for _, row := range table.Rows {
			b.Rows = append(b.Rows, t.values(row))
		}
		if isCounted && len(table.Rows) == 0 && !table.More {
			b.WhyEmpty = strings.ToValidUTF8(t.maskText(p.WhyEmpty(i)), "")
		}
		shown.Tables = append(shown.Tables, b.Build())
	}
	return shown.Build()
}

func (t trying) values(row []*string) *structpb.ListValue {
	list := &structpb.ListValue{}
	for _, text := range row {
		value := structpb.NewNullValue()
		if text != nil {
			value = structpb.NewStringValue(strings.ToValidUTF8(t.maskValue(*text), "\ufffd"))
		}
		list.Values = append(list.Values, value)
	}
	return list
}
