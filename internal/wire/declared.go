package wire

import (
	"maps"

	"google.golang.org/protobuf/proto"

	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// Declared is a copy of what a person declares of a job. It expects the generation that the job has.
func Declared(j *flinkv1.Job) *flinkv1.Job {
	m := j.GetMetadata()
	return flinkv1.Job_builder{
		ApiVersion: APIVersion, Kind: KindJob, Spec: proto.CloneOf(j.GetSpec()),
		Metadata: flinkv1.Metadata_builder{
			Name: m.GetName(), Tenant: m.GetTenant(), Generation: new(m.GetGeneration()),
			Labels: maps.Clone(m.GetLabels()), Annotations: maps.Clone(m.GetAnnotations()),
		}.Build(),
	}.Build()
}
