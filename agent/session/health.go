package session

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/waterwheel-io/waterwheel/internal/agenthealth"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func (c Config) health() *flinkv1.AgentHealth {
	if c.Health == nil {
		return nil
	}

	return wire.AgentHealthToProto(c.Health())
}

// ReportFailedStart tells the hub why the agent cannot start. Like that of an outage, its stream needs no record, takes no order and
// replaces no other stream. Of cfg it uses Address, DialContext, Credentials and AgentVersion.
func ReportFailedStart(ctx context.Context, cfg Config, report *agenthealth.Report) error {
	conn, err := (&Client{cfg: cfg}).dial()
	if err != nil {
		return fmt.Errorf("dial hub: %w", err)
	}
	defer func() { _ = conn.Close() }()
	rpc, err := agentv1.NewSyncServiceClient(conn).Sync(ctx)
	if err != nil {
		return err
	}
	frame := agentv1.SyncRequest_builder{FailedStart: wire.AgentHealthToProto(report)}.Build()
	cfg.censoring().censor(frame)
	if err := rpc.Send(frame); err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if _, err := rpc.Recv(); !errors.Is(err, io.EOF) { // the hub sends nothing but the end
		return err
	}

	return nil
}
