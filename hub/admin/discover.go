package admin

import (
	"context"
	"errors"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/discover"
	"github.com/waterwheel-io/waterwheel/internal/trial"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// DiscoverTable implements DiscoverService.
func (s *inspector) DiscoverTable(ctx context.Context, req *adminv1.DiscoverTableRequest, stream adminv1connect.DiscoverServiceDiscoverTableServerStream) error {
	table, err := s.discover(ctx, req, func(waiting string) error {
		return stream.Send(adminv1.DiscoverTableResponse_builder{Waiting: waiting}.Build())
	})
	if err != nil {
		return err
	}

	return patiently(ctx, stream.Send)(adminv1.DiscoverTableResponse_builder{Table: table}.Build())
}

// DiscoverInManifest implements DiscoverService.
func (s *inspector) DiscoverInManifest(ctx context.Context, req *adminv1.DiscoverInManifestRequest,
	stream adminv1connect.DiscoverServiceDiscoverInManifestServerStream,
) error {
	var table *adminv1.DiscoveredTable
	_, faults, err := s.withManifest(ctx, req.GetTenant(), req.GetManifest(), func(j *flinkv1.Job) (err error) {
		asked := adminv1.DiscoverTableRequest_builder{Job: j, Table: req.GetTable()}.Build()
		if err := s.permit(adminv1connect.DiscoverServiceDiscoverTableProcedure, callerIn(ctx), asked); err != nil {
			return err
		}
		table, err = s.discover(ctx, asked, func(waiting string) error {
			return stream.Send(adminv1.DiscoverInManifestResponse_builder{Waiting: waiting}.Build())
		})

		return err
	})
	if err != nil {
		return err
	}

	return patiently(ctx, stream.Send)(adminv1.DiscoverInManifestResponse_builder{Table: table, Faults: faults}.Build())
}

func (s *inspector) discover(ctx context.Context, req *adminv1.DiscoverTableRequest, tell func(waiting string) error) (*adminv1.DiscoveredTable, error) {
	if faults := checkManifest(req.GetJob()); len(faults) > 0 {
		return nil, Refusal{Kind: Invalid, Text: summary(faults), Faults: faults}
	}
	spec := wire.SpecFromProto(req.GetJob().GetSpec())
	table, err := discover.Run(spec, req.GetTable(), func(script string) (discover.Sample, error) {
		job := proto.CloneOf(req.GetJob())
		job.GetSpec().SetSql(script)

		return s.sample(ctx, job, tell)
	})
	if refusal, ok := errors.AsType[discover.Refusal](err); ok {
		return nil, Refusal{Kind: Invalid, Text: refusal.Error(), Faults: []flink.Fault{refusal.Fault}}
	}
	if err != nil && strings.Contains(err.Error(), discover.DescribeOption) {
		return nil, Refusal{Kind: State, Text: "the cluster's agent is too old to describe this table: its owner has to upgrade it"}
	}
	if err != nil {
		return nil, err
	}

	return adminv1.DiscoveredTable_builder{Name: table.Name, Declaration: table.Declaration, Sql: table.Script}.Build(), nil
}

// sample tries a job whose SQL has one query.
func (s *inspector) sample(ctx context.Context, job *flinkv1.Job, tell func(waiting string) error) (sample discover.Sample, err error) {
	var last *flinkv1.TriedTable
	err = s.try(ctx, adminv1.TryJobRequest_builder{Job: job, Rows: trial.MaxRows}.Build(), func(p *flinkv1.TryProgress) error {
		if tables := p.GetTables(); len(tables) > 0 {
			last = tables[0]

			return tell("Flink reads the table")
		}

		return tell(p.GetWaiting())
	})
	sample.IsCut, sample.WhyEmpty = last.GetMore(), last.GetWhyEmpty()
	for _, row := range last.GetRows() {
		values := make([]*string, len(row.GetValues()))
		for i, value := range row.GetValues() {
			if text, isText := value.AsInterface().(string); isText {
				values[i] = &text
			}
		}
		sample.Rows = append(sample.Rows, values)
	}

	return sample, err
}
