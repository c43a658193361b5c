package admin

import (
	"cmp"
	"context"
	"errors"
	"io"
	"time"

	"connectrpc.com/connect/v2"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/trial"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// Limits of tries, beside those of internal/trial.
const (
	triesPerCaller  = 4
	tryBeginsWithin = 8 * time.Minute // a cluster may have to add a node, and pull the image
	awaitFlinkEvery = 100 * time.Millisecond
)

// TryJob implements TryService.
func (s *inspector) TryJob(ctx context.Context, req *adminv1.TryJobRequest, stream adminv1connect.TryServiceTryJobServerStream) error {
	return s.try(ctx, req, func(p *flinkv1.TryProgress) error {
		return stream.Send(adminv1.TryJobResponse_builder{Progress: p}.Build())
	})
}

// TryManifest implements TryService.
func (s *inspector) TryManifest(ctx context.Context, req *adminv1.TryManifestRequest, stream adminv1connect.TryServiceTryManifestServerStream) error {
	_, faults, err := s.withManifest(ctx, req.GetTenant(), req.GetManifest(), func(j *flinkv1.Job) error {
		try := adminv1.TryJobRequest_builder{Job: j, Query: req.GetQuery(), Rows: req.GetRows(), Time: req.GetTime()}.Build()
		if err := s.permit(adminv1connect.TryServiceTryJobProcedure, callerIn(ctx), try); err != nil {
			return err
		}

		return s.try(ctx, try, func(p *flinkv1.TryProgress) error {
			return stream.Send(adminv1.TryManifestResponse_builder{Progress: p}.Build())
		})
	})
	if err != nil || len(faults) == 0 {
		return err
	}

	return patiently(ctx, stream.Send)(adminv1.TryManifestResponse_builder{Faults: faults}.Build())
}

func (s *inspector) try(ctx context.Context, req *adminv1.TryJobRequest, send func(*flinkv1.TryProgress) error) error {
	if faults := checkManifest(req.GetJob()); len(faults) > 0 {
		return Refusal{Kind: Invalid, Text: summary(faults), Faults: faults}
	}
	if s.cfg.Jobs == nil || s.cfg.CallAgent == nil {
		return Refusal{Kind: State, Text: "this hub cannot try SQL: its Config lacks Jobs or CallAgent"}
	}
	want, _ := wire.JobFromProto(req.GetJob())
	r := trial.Request{
		SQL: want.Spec.SQL, Query: req.GetQuery(), Sources: req.GetSources(),
		Rows: cmp.Or(req.GetRows(), trial.DefaultRows), Time: cmp.Or(req.GetTime().AsDuration(), trial.DefaultTime),
	}
	f, done, err := s.cfg.Jobs.OrderTry(ctx, whoIs(ctx), want, r)
	if err != nil {
		return err
	}
	defer done()
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	defer time.AfterFunc(tryBeginsWithin+r.Time, func() {
		end(failure(connect.CodeUnavailable, "the try did not begin within %.0f minutes: see `waterwheel cluster check %s`", tryBeginsWithin.Minutes(), f.Cluster.Name))
	}).Stop()
	report := patiently(ctx, send)
	defer every(logHeartbeat, func() error { return report(nil) })()
	release, err := s.awaitTurn(ctx, f, report)
	if err != nil {
		return err
	}
	defer release()
	query := agentv1.TryQuery_builder{Sql: r.SQL, Query: r.Query, Sources: r.Sources, Rows: r.Rows, Time: durationpb.New(r.Time)}.Build()
	at := target{job: store.Job{Job: flink.Job{UID: f.UID, Tenant: want.Tenant, Name: want.Name}}, cluster: f.Cluster}
	part, next, err := s.ask(ctx, end, at, agentv1.Call_builder{Try: query}.Build())
	for passed := 0; err == nil && passed <= 2*trial.MaxSentBytes; part, err = next() { // an agent ends the try long before
		if err := report(part.GetProgress()); err != nil || part.GetProgress().GetEnd() != "" {
			return err
		}
		passed += proto.Size(part)
	}
	if err == nil || errors.Is(err, io.EOF) {
		return failure(connect.CodeUnavailable, "the agent of cluster %s did not finish the try: try again", f.Cluster.Name)
	}
	if fault, ok := r.FaultIn(err.Error()); ok {
		return Refusal{Kind: Invalid, Text: fault.String(), Faults: []flink.Fault{fault}}
	}

	return err
}

// awaitTurn returns when the Flink of a try is ready, and has a slot for it.
func (s *inspector) awaitTurn(ctx context.Context, f jobs.TryFlink, report func(*flinkv1.TryProgress) error) (release func(), err error) {
	var told string
	var toldAt time.Time
	for {
		waiting, err := s.cfg.Jobs.AwaitedBy(f)
		if err != nil {
			return nil, err
		}
		if waiting == "" {
			if release, _ = s.tries.try(f.UID, whoIs(ctx)); release != nil {
				return release, nil
			}
			waiting = "Other tries have to end first"
		}
		if waiting != told && time.Since(toldAt) > logHeartbeat {
			if err := report(flinkv1.TryProgress_builder{Waiting: waiting}.Build()); err != nil {
				return nil, err
			}
			told, toldAt = waiting, time.Now()
		}
		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-time.After(awaitFlinkEvery):
		}
	}
}
