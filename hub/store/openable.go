package store

import (
	"cmp"
	"maps"

	"github.com/waterwheel-io/waterwheel/flink"
)

// JobIn is a job as a cluster gets it. A value that the cluster cannot open gives way to one that a person has set since: only the
// cluster that had the job could report that the new one runs, and that cluster may be lost.
func (r reads) JobIn(c Cluster, j Job) flink.Job {
	job := j.Job
	job.Spec = r.withOpenValues(c, j.Tenant, j.Spec, func(s Secret) int32 {
		if s.Revision <= j.SecretsChosen { // a person has chosen the older value
			return 0
		}
		return s.Newest().Number
	})
	if isKnownToFail := j.RefusesOnlyValues() && maps.Equal(job.Spec.SecretVersions, j.Spec.SecretVersions); !isKnownToFail {
		job.Fallback = j.Fallback.WithSpecs(func(earlier flink.Spec) flink.Spec { return r.VersionIn(c, job, earlier) })
	}
	return job
}

// VersionIn is the spec of any version of a job as a cluster gets it. job is a result of JobIn.
func (r reads) VersionIn(c Cluster, job flink.Job, version flink.Spec) flink.Spec {
	return r.withOpenValues(c, job.Tenant, version, func(s Secret) int32 { return cmp.Or(job.Spec.SecretVersions[s.Name], s.Newest().Number) })
}

func (r reads) withOpenValues(c Cluster, tenant string, spec flink.Spec, instead func(Secret) int32) flink.Spec {
	for name, number := range spec.SecretVersions {
		secret, exists := r.Secret(tenant, name)
		if v, _ := secret.Version(number); !exists || v.OpensIn(c) {
			continue
		}
		if later, _ := secret.Version(instead(secret)); later.OpensIn(c) {
			spec.SecretVersions = maps.Clone(spec.SecretVersions)
			spec.SecretVersions[name] = later.Number
		}
	}
	return spec
}

// RefusesOnlyValues reports whether the job's spec is refused, and differs from the one that runs in nothing but values of secrets.
func (j Job) RefusesOnlyValues() bool {
	if !j.Fallback.IsRefused() || j.Fallback.Running == nil {
		return false
	}
	ran := j.Fallback.Running.Spec
	ran.SecretVersions = j.Spec.SecretVersions
	return flink.SameRun(ran, j.Spec)
}

// NeededIn are the specs whose secrets a cluster must open to take a job over.
func (r reads) NeededIn(c Cluster, j Job) []flink.Spec {
	job := r.JobIn(c, j)
	return []flink.Spec{job.Spec, job.RunningSpec()}
}
