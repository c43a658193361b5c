package wire

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/waterwheel-io/waterwheel/flink"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// OrderSchema is the schema of the bytes that OrderBytes writes, for Row.schema.
const OrderSchema int32 = 1

// ErrUnknown is wrapped by errors about an order that says something this
// version does not know. The row that carries it must be nacked: half an order is none.
var ErrUnknown = errors.New("not known to this version")

// CheckSchema refuses the body of a row whose schema is not known here, wrapping ErrUnknown.
func CheckSchema(schema int32) error {
	if schema != OrderSchema {
		return fmt.Errorf("row body of schema %d: %w, which knows schema %d", schema, ErrUnknown, OrderSchema)
	}
	return nil
}

// OrderBytes writes the body of an order's row, the same bytes for the same
// order. Deleted and Policy are not part of it: the row itself carries them.
// It fails only for text that is not UTF-8, which validation refuses before.
func OrderBytes(o flink.Order) ([]byte, error) {
	annotations, err := annotationsOf(o)
	if err != nil {
		return nil, fmt.Errorf("encoding history of job %s: %w", o.UID, err)
	}
	body, err := proto.MarshalOptions{Deterministic: true}.Marshal(agentv1.Order_builder{
		Uid:        o.UID,
		Tenant:     o.Tenant,
		Name:       o.Name,
		Labels:     o.Labels,
		Generation: o.Generation,
		Term:       o.Term,
		Spec:       SpecToProto(o.Spec),
		Restart:    o.Restart,

		RestartFrom:    o.RestartFrom,
		RestartUnsaved: o.Unsaved,
		Requests:       requestsToProto(o.Requests),
		Overrides:      overridesToProto(o.Overrides),
		TenantRules:    RulesToProto(o.TenantRules),
		Annotations:    annotations,
		Fallback:       fallbackToProto(o.Fallback),
		SealedValues:   sealedToProto(o.SealedValues()),
	}.Build())
	if err != nil {
		return nil, fmt.Errorf("encoding order of job %s: %w", o.UID, err)
	}
	return body, nil
}

// OrderFromBytes reads the body of an order's row. Deleted and Policy are left
// empty: the caller takes them from the row. Anything unknown, a field at any
// depth or a word of an enumerated field, is an error that names it and wraps ErrUnknown; what is known comes with it, which
// is enough to end the job.
func OrderFromBytes(body []byte) (flink.Order, error) {
	var p agentv1.Order
	if err := proto.Unmarshal(body, &p); err != nil {
		return flink.Order{}, fmt.Errorf("decoding order: %w", err)
	}
	o := flink.Order{
		UID:        p.GetUid(),
		Tenant:     p.GetTenant(),
		Name:       p.GetName(),
		Labels:     table(p.GetLabels()),
		Generation: p.GetGeneration(),
		Term:       p.GetTerm(),
		Spec:       SpecFromProto(p.GetSpec()),
		Restart:    p.GetRestart(),

		RestartFrom: p.GetRestartFrom(),
		Unsaved:     p.GetRestartUnsaved(),
		Requests:    requestsFromProto(p.GetRequests()),
		Overrides:   overridesFromProto(p.GetOverrides()),
		TenantRules: RulesFromProto(p.GetTenantRules()),
		Annotations: table(p.GetAnnotations()),
		Fallback:    fallbackFromProto(p.GetFallback()),
	}
	o = o.WithSealed(sealedFromProto(p.GetSealedValues()))
	if unknown := unknownFields(p.ProtoReflect(), "order"); len(unknown) > 0 {
		return o, fmt.Errorf("order of job %q: %s: %w", p.GetUid(), strings.Join(unknown, ", "), ErrUnknown)
	}
	if err := errors.Join(checkWords(o), takeHistory(&o)); err != nil {
		return o, fmt.Errorf("order of job %q: %w", o.UID, err)
	}
	return o, nil
}

// checkWords refuses words of a newer version that would change what is to be done.
func checkWords(o flink.Order) error {
	for _, f := range []struct {
		field, word string
		known       []string
	}{
		{"spec.state", o.Spec.State, []string{"", flink.StateRunning, flink.StateSuspended}},
		{"spec.upgradeMode", o.Spec.UpgradeMode, []string{"", flink.UpgradeStateless, flink.UpgradeSavepoint, flink.UpgradeLastState}},
		{"spec.switch", o.Spec.Switch, []string{"", flink.SwitchWarm, flink.SwitchSavepoint, flink.SwitchCold}},
	} {
		if !slices.Contains(f.known, f.word) {
			return fmt.Errorf("%s %q: %w", f.field, f.word, ErrUnknown)
		}
	}
	for _, r := range o.Requests {
		if !slices.Contains([]string{flink.TakeSnapshot, flink.DeleteSnapshot, flink.CopySnapshot, flink.TrySpec, flink.StandBy, flink.UndoDecision, flink.HoldTuning}, r.Verb) {
			return fmt.Errorf("request %q: %w", r.Verb, ErrUnknown)
		}
	}
	return nil
}

func requestsToProto(requests []flink.Request) []*agentv1.Request {
	var out []*agentv1.Request
	for _, r := range requests {
		p := agentv1.Request_builder{Id: r.ID, Verb: r.Verb, Target: r.Target, To: r.To, Below: r.Below, NotAfter: stamp(r.NotAfter)}
		p.Watch, p.Fence = r.Watch, r.Fence
		if r.Spec != nil {
			p.Spec = SpecToProto(*r.Spec)
		}
		out = append(out, p.Build())
	}
	return out
}

func requestsFromProto(requests []*agentv1.Request) []flink.Request {
	var out []flink.Request
	for _, p := range requests {
		r := flink.Request{ID: p.GetId(), Verb: p.GetVerb(), Target: p.GetTarget(), To: p.GetTo(), Below: p.GetBelow(), NotAfter: moment(p.GetNotAfter())}
		r.Watch, r.Fence = p.GetWatch(), p.GetFence()
		if p.HasSpec() {
			r.Spec = new(SpecFromProto(p.GetSpec()))
		}
		out = append(out, r)
	}
	return out
}

// unknownFields names what a message and those in it carry beyond their
// schema, at most a few, as a path and a field number.
func unknownFields(m protoreflect.Message, path string) []string {
	const enough = 5
	var out []string
	for raw := m.GetUnknown(); len(raw) > 0 && len(out) < enough; {
		num, _, n := protowire.ConsumeField(raw)
		if n < 0 {
			break
		}
		out = append(out, fmt.Sprintf("%s field %d", path, num))
		raw = raw[n:]
	}
	m.Range(func(fd protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		if fd.IsMap() || fd.Message() == nil {
			return true
		}
		below := path + "." + fd.JSONName()
		if !fd.IsList() {
			out = append(out, unknownFields(v.Message(), below)...)
		} else {
			for i := range v.List().Len() {
				out = append(out, unknownFields(v.List().Get(i).Message(), fmt.Sprintf("%s[%d]", below, i))...)
			}
		}
		return len(out) < enough
	})
	return out
}
