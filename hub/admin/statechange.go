package admin

import (
	"context"
	"fmt"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// AllowStateChange implements StateChangeService.
func (s *service) AllowStateChange(ctx context.Context, req *adminv1.AllowStateChangeRequest) (*adminv1.AllowStateChangeResponse, error) {
	have, err := s.jobNamed(ctx, req.GetTenant(), req.GetName())
	if err != nil {
		return nil, err
	}
	way := wire.StateChangeFromProto(req.GetStateChange())
	if faults := flink.ValidateStateChange("stateChange", way); len(faults) > 0 {
		return nil, Refusal{Kind: Invalid, Text: (&flink.Invalid{Faults: faults}).Error(), Faults: faults}
	}
	if why := whyNotAllowed(have, way); why != "" {
		return nil, Refusal{Kind: State, Text: why}
	}
	want := wire.Declared(have)
	if refused := have.GetStatus().GetRefusedChange(); refused != nil && refused.GetGeneration() != have.GetMetadata().GetGeneration() {
		back := adminv1.RollBackJobRequest_builder{Tenant: req.GetTenant(), Name: req.GetName(), Generation: new(refused.GetGeneration())}
		if want, _, err = s.rolledBack(ctx, back.Build()); err != nil {
			return nil, err
		}
	}
	want.GetSpec().SetStateChange(wire.StateChangeToProto(way))
	applied, err := s.applyIfPermitted(ctx, adminv1.ApplyJobRequest_builder{Job: want}.Build())
	if err != nil {
		return nil, err
	}

	return adminv1.AllowStateChangeResponse_builder{Applied: applied}.Build(), nil
}

// whyNotAllowed is why a value is no answer to the refusal in a job's status; empty: it is one, or the spec has it already.
func whyNotAllowed(j *flinkv1.Job, way flink.StateChange) string {
	refused, name := wire.RefusedChangeFromProto(j.GetStatus().GetRefusedChange()), j.GetMetadata().GetName()
	switch {
	case refused.ID == "" && way == wire.StateChangeFromProto(j.GetSpec().GetStateChange()):
		return ""
	case refused.ID == "":
		return fmt.Sprintf("job/%s has no refused change now: see `waterwheel why %[1]s`", name)
	case refused.ID != way.ID:
		return fmt.Sprintf("the refused change of job/%s is not %s: see `waterwheel why %[1]s`", name, way.ID)
	case !slices.Contains(refused.Ways(), way):
		return fmt.Sprintf("change %s cannot be allowed with state %s: see `waterwheel why %s`", way.ID, way.State, name)
	}

	return ""
}
