package admin

import (
	"fmt"

	"connectrpc.com/connect/v2"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/waterwheel-io/waterwheel/flink/place"
	"github.com/waterwheel-io/waterwheel/hub/store"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// Limits of a request beside MaxRequestBytes. An item can have two bytes, and a fault of some hundred.
const (
	maxItems       = 10_000   // in all lists and maps of a request, or of one job in ApplyJobs
	maxStreamBytes = 32 << 10 // a stream keeps its request
)

// checkItems refuses a request whose lists are longer than any that the hub accepts.
func checkItems(req any) error {
	switch req.(type) {
	case *adminv1.ApplyJobsRequest, *adminv1.PlanJobPruneRequest: // each job is checked by itself; names have no faults
		return nil
	}
	m, ok := req.(proto.Message)
	if !ok {
		return nil
	}
	left := maxItems
	if field := fieldBeyond(m.ProtoReflect(), &left); field != "" {
		return badField(field, "", fmt.Sprintf("has too many items: all lists and maps of a request may have %d together", maxItems))
	}

	return nil
}

// fieldBeyond counts the items of a message down, and names the field in which none are left; empty: some are.
func fieldBeyond(m protoreflect.Message, left *int) (field string) {
	m.Range(func(fd protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case fd.IsList():
			*left -= v.List().Len()
			for i := 0; i < v.List().Len() && fd.Message() != nil && *left >= 0; i++ {
				fieldBeyond(v.List().Get(i).Message(), left)
			}
		case fd.IsMap():
			*left -= v.Map().Len()
			v.Map().Range(func(_ protoreflect.MapKey, item protoreflect.Value) bool {
				return fd.MapValue().Message() != nil && *left >= 0 && fieldBeyond(item.Message(), left) == ""
			})
		case fd.Message() != nil:
			field = fieldBeyond(v.Message(), left)
		}
		switch {
		case *left >= 0:
		case field == "":
			field = fd.JSONName()
		case fd.JSONName() != "job":
			field = fd.JSONName() + "." + field
		}

		return *left >= 0
	})

	return field
}

// explainSize says what to do about a request that is too large to be read.
func explainSize(err error) error {
	if connect.CodeOf(err) != connect.CodeResourceExhausted {
		return err
	}

	return connect.Errorf(connect.CodeResourceExhausted, "the request is larger than %d bytes (512 KiB): send fewer jobs in one call, or a smaller one",
		MaxRequestBytes)
}

func checkStreamRequest(req any) error {
	switch req.(type) {
	case *adminv1.TryJobRequest, *adminv1.TryManifestRequest, *adminv1.DiscoverTableRequest, *adminv1.DiscoverInManifestRequest: // they have a spec, and few tries can be open
		return checkItems(req)
	}
	if m, ok := req.(proto.Message); ok && proto.Size(m) > maxStreamBytes {
		return Refusal{Kind: Invalid, Text: fmt.Sprintf("the request has %d bytes, and that of a stream may have %d", proto.Size(m), maxStreamBytes)}
	}

	return nil
}

// What the jobs of a tenant may take of the hub's memory, by an estimate from their rows.
const (
	tenantMemory   = 256 << 20
	memoryPerQuota = 64 << 10 // for each job of a quota, if that is more
	memoryOfJob    = 20 << 10 // status, order, figures and its place in lists
	copiesOfRow    = 4
)

// checkRoom refuses a job that is new or grows, while its tenant has all of the hub's memory that it may have.
func checkRoom(view *store.View, name string, want *flinkv1.Job) error {
	if proto.Size(want) <= view.SizeOfJob(name, want.GetMetadata().GetName()) {
		return nil
	}
	tenant, _ := view.Tenant(name)
	jobs, bytes := view.SizeOfJobs(name)
	used, limit := jobs*memoryOfJob+bytes*copiesOfRow, max(tenantMemory, int64(tenant.Quota.Jobs)*memoryPerQuota)
	if used < limit {
		return nil
	}

	return Refusal{Kind: State, Text: fmt.Sprintf("the %d jobs of tenant %s take %s of the hub's memory, which is the limit. Delete a job, "+
		"or ask an admin of the hub for a quota of jobs above %d", jobs, name, place.Size(used), used/memoryPerQuota)}
}
