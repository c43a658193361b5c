package store

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
)

// KeptJars are the uploaded jars that an agent has found in one directory of a state storage.
type KeptJars struct {
	Directory string
	Checksums []string // sorted
}

// DirectoriesOf lists where the state storage has one of the job's uploaded jars.
func (j Job) DirectoriesOf(checksum string) (directories []string) {
	for _, kept := range j.KeptJars {
		if slices.Contains(kept.Checksums, checksum) {
			directories = append(directories, kept.Directory)
		}
	}
	return directories
}

// Specs are all that a run of the job may start from without another edit.
func (j Job) Specs() []flink.Spec {
	specs := flink.Order{Spec: j.Spec, Fallback: j.Fallback, Requests: j.Requests}.Specs()
	if spec := j.OtherSpec(); spec != nil {
		specs = append(specs, *spec)
	}
	return specs
}

// OtherSpec is the spec that a job has at the other end of its move; nil: it has only one.
func (j Job) OtherSpec() *flink.Spec {
	if j.Moving() {
		return j.Move.Spec
	}
	return nil
}

func (j Job) isSupplied() bool {
	return slices.ContainsFunc(j.Specs(), func(s flink.Spec) bool { return len(s.SecretVersions) > 0 || len(s.Uploads()) > 0 })
}

// Supplied lists the jobs of a tenant that name secrets or uploaded jars, by name.
func (r reads) Supplied(tenant string) []Job {
	return values[Job](rowsUnder(r.txn, tableJobs, indexSupplied, prefix(tenant)))
}
