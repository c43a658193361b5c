package choose

import (
	"fmt"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// Rollback is the manifest that takes a job back to a generation; nil: to the one before. The only error is that there is no such
// version.
func Rollback(j *flinkv1.Job, versions []*adminv1.JobVersion, to *int32) (manifest *flinkv1.Job, generation int32, err error) {
	name, target := j.GetMetadata().GetName(), before(j, versions)
	if to != nil {
		target = version(versions, *to)
	}
	switch {
	case target == nil && to != nil:
		return nil, 0, fmt.Errorf("job %s has no generation %d: see waterwheel history %[1]s", name, *to)
	case target == nil:
		return nil, 0, fmt.Errorf("job %s has no earlier version: see waterwheel history %[1]s", name)
	}
	manifest = wire.Declared(j)
	manifest.SetSpec(wire.SpecToProto(restored(j, versions, target)))
	return manifest, target.GetGeneration(), nil
}

// before is the version that a job goes back to when no other is named: the one that runs, if that is not the newest,
// else the last one that differs. nil: there is none. A move or a suspension makes no version to go back to.
func before(j *flinkv1.Job, versions []*adminv1.JobVersion) *adminv1.JobVersion {
	differs := func(v *adminv1.JobVersion) bool {
		return v != nil && v.GetGeneration() < j.GetMetadata().GetGeneration() &&
			!flink.SpecEqual(flink.Default(restored(j, versions, v)), flink.Default(wire.SpecFromProto(j.GetSpec())))
	}
	next := wire.NextOf(j)
	current := next.Present(j.GetStatus().GetObservedGeneration(), j.GetMetadata().GetGeneration())
	if running := version(versions, current); differs(running) {
		return running
	}
	worked := j.GetStatus().GetSettledGenerations() // none: none has settled yet, or its agent does not say
	if ran := version(versions, next.Worked); len(worked) == 0 && differs(ran) {
		return ran
	}
	for _, v := range slices.Backward(versions) {
		if differs(v) && (len(worked) == 0 || slices.Contains(worked, v.GetGeneration())) {
			return v
		}
	}
	return nil
}

// restored is the spec that runs the program of an earlier version where the job is now.
func restored(j *flinkv1.Job, versions []*adminv1.JobVersion, to *adminv1.JobVersion) flink.Spec {
	last := wire.SpecFromProto(to.GetSpec())
	st := j.GetStatus()
	// A stateless version that has failed in the place of a later one would start again without the state of that one. So would
	// one that a later version may have replaced since the last report.
	mayBeReplaced := st.GetFreshness() != "live" || st.GetRecordedGeneration() != j.GetMetadata().GetGeneration() || st.GetState() == string(flink.Upgrading)
	works := st.GetRestored().GetProven() && st.GetState() != string(flink.Failed) && !mayBeReplaced
	runs := to.GetGeneration() == st.GetObservedGeneration() && (works || last.Stateful())
	spec := last.RolledBackFrom(wire.SpecFromProto(j.GetSpec()), runs)
	for _, v := range versions[slices.Index(versions, to)+1:] {
		next := wire.SpecFromProto(v.GetSpec())
		moved := next.Cluster != last.Cluster || !next.Placement.Equal(last.Placement)
		if moved && next.StateStorage != last.StateStorage {
			spec.StateStorage = next.StateStorage // it belongs to the new cluster
		}
		if s := j.GetStatus(); v.GetGeneration() == s.GetObservedGeneration() && s.HasSnapshot() {
			spec.StartFrom = next.StartFrom // the first start is over, and an earlier path may no longer exist
		}
		last = next
	}
	return withPresentValues(spec, wire.SpecFromProto(j.GetSpec()))
}

// withPresentValues keeps the values of secrets that a job has now, since an old password may be revoked. They go back only if
// nothing else does. A secret that the job no longer names gets its newest value.
func withPresentValues(earlier, now flink.Spec) flink.Spec {
	kept := earlier
	kept.SecretVersions = nil
	for _, name := range earlier.SecretNames() {
		if version := now.SecretVersions[name]; version > 0 {
			if kept.SecretVersions == nil {
				kept.SecretVersions = map[string]int32{}
			}
			kept.SecretVersions[name] = version
		}
	}
	if undoesOnlyValues := flink.SameRun(kept, now) && kept.Parallelism == now.Parallelism; undoesOnlyValues {
		return earlier
	}
	return kept
}

func version(versions []*adminv1.JobVersion, generation int32) *adminv1.JobVersion {
	for _, v := range versions {
		if v.GetGeneration() == generation {
			return v
		}
	}
	return nil
}
