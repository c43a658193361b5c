package jobs

import (
	"context"
	"fmt"
	"iter"
	"math"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/place"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// OverQuota refuses a change that a tenant's quota does not allow.
type OverQuota string

// Error implements error.
func (e OverQuota) Error() string { return string(e) }

func overQuota(format string, args ...any) error {
	return OverQuota("quota exceeded: " + fmt.Sprintf(format, args...) + ", or ask an admin of the hub for a higher quota")
}

// SetQuota changes the limits of a tenant; nil: as it is, 0: no limit. A limit below what the tenant uses stops no job.
func (s *Service) SetQuota(ctx context.Context, who, name string, jobs *int32, memory *int64) error {
	_, err := s.store.Write(ctx, store.Audit{Who: who, Verb: "tenant.quota", Object: name}, func(t *store.Txn) error {
		tenant, ok := t.Tenant(name)
		if !ok {
			return ErrNoTenant
		}
		q := tenant.Quota
		if jobs != nil {
			q.Jobs = *jobs
		}
		if memory != nil {
			q.Memory = *memory
		}
		const remedy = "must be positive, or 0 for no limit"
		switch {
		case q.Jobs < 0:
			return &Invalid{Faults: []flink.Fault{{Field: "jobs", Value: fmt.Sprint(q.Jobs), Remedy: remedy}}}
		case q.Memory < 0:
			return &Invalid{Faults: []flink.Fault{{Field: "memory", Value: fmt.Sprint(q.Memory), Remedy: remedy}}}
		case q != tenant.Quota:
			t.Note(fmt.Sprintf("%s, was %s", quotaText(q), quotaText(tenant.Quota)))
			tenant.Quota = q
			t.PutTenant(tenant)
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("set the quota of tenant %s: %w", name, err)
	}
	return nil
}

func quotaText(q flink.Quota) string {
	jobs, memory := "unlimited", "unlimited"
	if q.Jobs > 0 {
		jobs = fmt.Sprint(q.Jobs)
	}
	if q.Memory > 0 {
		memory = place.Size(q.Memory)
	}
	return fmt.Sprintf("%s jobs and %s memory", jobs, memory)
}

// quotaReader is a view, or a write under way.
type quotaReader interface {
	EachJob(tenant string) iter.Seq[store.Job]
	Assignment(uid string) (flink.Assignment, bool)
}

// MemoryOf is how many bytes of its quota a tenant uses.
func (s *Service) MemoryOf(view *store.View, tenant store.Tenant) int64 {
	return s.memoryOf(view, tenant, "")
}

// memoryOf leaves out the job with the uid except.
func (s *Service) memoryOf(r quotaReader, tenant store.Tenant, except string) (sum int64) {
	for j := range r.EachJob(tenant.Name) {
		if j.UID != except {
			sum = min(sum+s.taken(r, tenant, j), math.MaxInt64/2)
		}
	}
	return sum
}

// taken is how many bytes of the quota a job takes: the most of its spec, and of the versions that it may yet run in its place.
func (s *Service) taken(r quotaReader, tenant store.Tenant, j store.Job) int64 {
	if j.Deleting {
		return 0
	}
	most := j.Spec.QuotaMemory(tenant.HealingRules)
	if spec := j.OtherSpec(); spec != nil {
		most = max(most, spec.QuotaMemory(tenant.HealingRules))
	}
	if j.Generation == 1 {
		return most
	}
	a, _ := r.Assignment(j.UID)
	f := s.store.Reported(j, a.ClusterUID).Fallback
	for _, v := range []*flink.Version{f.Good, f.Running} {
		if v != nil {
			most = max(most, v.Spec.At(j.Spec).QuotaMemory(tenant.HealingRules))
		}
	}
	return most
}

// withinQuota refuses a spec with which a tenant would exceed its quota. have is zero for a new job. A change that takes no more than
// before always passes, so a tenant above its quota can still correct and stop its jobs.
func (s *Service) withinQuota(t *store.Txn, have store.Job, want flink.Job) error {
	tenant, _ := t.Tenant(want.Tenant)
	q := tenant.Quota
	if q.Jobs > 0 && have.UID == "" {
		if n := t.CountJobs(tenant.Name); n >= int(q.Jobs) {
			return overQuota("tenant %s has %d of %d jobs. Delete a job", tenant.Name, n, q.Jobs)
		}
	}
	if q.Memory == 0 {
		return nil
	}
	needs := want.Spec.QuotaMemory(tenant.HealingRules)
	if needs == 0 || have.UID != "" && needs <= s.taken(t, tenant, have) {
		return nil
	}
	others := s.memoryOf(t, tenant, have.UID)
	if others+needs <= q.Memory {
		return nil
	}
	grown := ""
	if fixed := (flink.Spec{
		Parallelism: want.Spec.Parallelism, JobManager: want.Spec.JobManager, TaskManager: want.Spec.TaskManager, ShareWith: want.Spec.ShareWith,
		Standby: want.Spec.Standby,
	}); fixed.QuotaMemory(nil) < needs {
		grown = " at the limits of its autoscaling and healing rules"
	}
	return overQuota("the job needs %s of memory%s, and the other jobs of tenant %s take %s of %s. Make it smaller, suspend another job",
		place.Size(needs), grown, tenant.Name, place.Size(others), place.Size(q.Memory))
}

// rulesWithinQuota refuses healing rules with which the jobs of a tenant could grow beyond its quota.
func (s *Service) rulesWithinQuota(t *store.Txn, tenant store.Tenant, rules []flink.HealingRule) error {
	if tenant.Quota.Memory == 0 {
		return nil
	}
	before := s.memoryOf(t, tenant, "")
	tenant.HealingRules = rules
	if after := s.memoryOf(t, tenant, ""); after > before && after > tenant.Quota.Memory {
		return overQuota("with these rules the tenant's jobs can take %s of memory, and its quota is %s. Set smaller values",
			place.Size(after), place.Size(tenant.Quota.Memory))
	}
	return nil
}
