package jobs

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// Limits of what is saved about the jars of one job.
const (
	maxJarDirectories = 4
	maxKeptJars       = 300 // in one directory
)

// notUploaded refuses the uploaded jars that are new to a job, and neither at the hub nor in the job's state storage.
func (s *Service) notUploaded(have store.Job, want flink.Job) (faults []flink.Fault) {
	known := flink.UploadChecksums(have.Specs()...)
	for _, jar := range want.Spec.Uploads() {
		if s.HasJar == nil || slices.Contains(known, jar.SHA256) || len(have.DirectoriesOf(jar.SHA256)) > 0 || s.HasJar(want.Tenant, jar.SHA256) {
			continue
		}
		field := "spec.jar"
		if i := slices.IndexFunc(want.Spec.Jar.Libraries, func(l flink.Library) bool { return l.URI == jar.URI }); i >= 0 && jar.URI != want.Spec.Jar.URI {
			field = fmt.Sprintf("spec.jar.libraries[%d]", i)
		}
		faults = append(faults, flink.Fault{
			Field: field + ".uri", Value: jar.URI,
			Remedy: "the hub lacks this jar, and knows of no copy in the job's state storage. To upload it, apply a manifest with " + field + ".file in place of uri and sha256",
		})
	}
	return faults
}

// takesNoUploads says that the agent of a cluster would refuse a spec for its uploaded jars; empty: it would not, or that is not known.
func (s *Service) takesNoUploads(c store.Cluster, jobUID string, spec flink.Spec) string {
	if len(spec.Uploads()) == 0 {
		return ""
	}
	if has, _ := s.offers(c.UID, jobUID, feed.Uploads); has {
		return ""
	}
	return "its agent is too old for uploaded jars: the cluster's owner has to upgrade it"
}

// NeedsUpload reports whether any of some jobs of a tenant lacks a jar in its state storage. So does a job that does not exist.
func (s *Service) NeedsUpload(tenant, checksum string, names []string) bool {
	view := s.store.View()
	return len(names) == 0 || slices.ContainsFunc(names, func(name string) bool {
		j, _ := view.JobByName(tenant, name)
		return len(j.DirectoriesOf(checksum)) == 0
	})
}

// AwaitedJars are the checksums of the jars that the hub must keep for the jobs of a tenant. A stateless job may move to a cluster that
// cannot read its state storage, so its jars stay.
func (s *Service) AwaitedJars(tenant string) map[string]bool {
	awaited, view := map[string]bool{}, s.store.View()
	for _, j := range view.Supplied(tenant) {
		a, _ := view.Assignment(j.UID)
		j.Requests = due(j.Requests, time.Now())
		for _, sum := range flink.UploadChecksums(s.store.Reported(j, a.ClusterUID).Specs()...) {
			if len(j.DirectoriesOf(sum)) == 0 || !j.Spec.Stateful() || j.Moving() {
				awaited[sum] = true
			}
		}
	}
	return awaited
}

// OrderedJar tells whose a jar is that an order of a cluster names, and where state storages have it; not ok: no order does.
func (s *Service) OrderedJar(clusterUID, uid, checksum string) (tenant string, directories []string, ok bool) {
	row, told := s.store.Order(clusterUID, uid)
	if !told || row.Deleted {
		return "", nil, false
	}
	order, err := s.Decode(row.Body)
	if err != nil {
		return "", nil, false
	}
	name := order.Name
	if checked := order.Annotations[flink.CheckAnnotation]; checked != "" {
		name = checked
	}
	j, _ := s.store.View().JobByName(order.Tenant, name)
	directories = j.DirectoriesOf(checksum)
	isEarlierVersion := j.UID == uid && len(directories) > 0 // the agent remembers versions that no order has
	if len(directories) == 0 {
		directories = s.besideSnapshots(j)
	}
	return order.Tenant, directories, isEarlierVersion || slices.Contains(flink.UploadChecksums(order.Specs()...), checksum)
}

// JarsKept saves what an agent has found in a directory of its job's state storage.
func (s *Service) JarsKept(ctx context.Context, clusterUID, uid, directory string, complete, listed []string) error {
	note := fmt.Sprintf("%s has %d uploaded jars", directory, len(listed))
	return s.changeKeptJars(ctx, clusterUID, uid, note, func(have []store.KeptJars) []store.KeptJars {
		return withDirectory(have, directory, complete, listed)
	})
}

// withDirectory trusts a file that is only listed if it was found complete before.
func withDirectory(have []store.KeptJars, directory string, complete, listed []string) []store.KeptJars {
	now := store.KeptJars{Directory: directory, Checksums: slices.Clone(complete)}
	var others []store.KeptJars
	for _, kept := range have {
		if kept.Directory != directory {
			others = append(others, kept)
			continue
		}
		now.Checksums = append(now.Checksums, slices.DeleteFunc(slices.Clone(kept.Checksums), func(sum string) bool { return !slices.Contains(listed, sum) })...)
	}
	now.Checksums = now.Checksums[:min(len(now.Checksums), maxKeptJars)]
	slices.Sort(now.Checksums)
	now.Checksums = slices.Compact(now.Checksums)
	return append([]store.KeptJars{now}, others[:min(len(others), maxJarDirectories-1)]...)
}

// JarNotFound forgets that state storages have a jar, since a cluster did not find it there. The next apply then uploads it.
func (s *Service) JarNotFound(ctx context.Context, clusterUID, uid, checksum string) error {
	return s.changeKeptJars(ctx, clusterUID, uid, "the state storage lacks the jar "+checksum, func(have []store.KeptJars) []store.KeptJars {
		left := slices.Clone(have)
		for i, kept := range left {
			if at := slices.Index(kept.Checksums, checksum); at >= 0 {
				left[i].Checksums = slices.Delete(slices.Clone(kept.Checksums), at, at+1)
			}
		}
		return left
	})
}

func (s *Service) changeKeptJars(ctx context.Context, clusterUID, uid, note string, change func([]store.KeptJars) []store.KeptJars) error {
	_, err := s.store.Write(ctx, store.Audit{Who: "cluster/" + clusterUID, Verb: "job.jars", Detail: note}, func(t *store.Txn) error {
		j, exists := t.Job(uid)
		if row, told := t.Order(clusterUID, uid); !exists || !told || row.Deleted {
			return nil
		}
		if kept := change(j.KeptJars); !reflect.DeepEqual(kept, j.KeptJars) {
			j.KeptJars = kept
			t.About(object(j.Tenant, j.Name))
			t.PutJob(j)
		}
		return nil
	})
	return err
}
