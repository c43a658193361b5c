package flink_test

import (
	"slices"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

const someUID = "0123456789abcdef0123456789abcdef"

func acmeBorder() flink.Border {
	return flink.Border{Tenant: "acme", Root: "s3://bucket/state/", IsTenant: func(name string) bool { return name == "acme" || name == "acme2" }}
}

func TestABorderKnowsAnotherTenantsPathInEverySpelling(t *testing.T) {
	for _, path := range []string{
		"s3://bucket/state/acme2/" + someUID + "/savepoints/t1-r1-0/savepoint-1",
		"gs://elsewhere/acme2/" + someUID + "/t1/r2/checkpoints/x/chk-3/_metadata",
		"/mnt/gone-tenant/" + someUID + "/savepoints",
		"gs://elsewhere/acme2//./" + someUID + "//t1",
		"gs://elsewhere/acme/" + someUID + "/t1/../../../acme2/" + someUID + "/t1",
		`gs://elsewhere/acme/` + someUID + `/t1\..\..\..\acme2\` + someUID + `\t1`,
		"gs://elsewhere/acme2%2F" + someUID + "/%74" + "1",
		"gs://elsewhere/acme2/" + someUID + "/savepoints/acme/" + someUID + "/savepoints/mine",
		"s3://bucket/state/acme2",
		"s3a://BUCKET/state//acme2/exports/1",
		"s3p://bucket/state/acme/../acme2/x",
	} {
		if !acmeBorder().Crosses(path) {
			t.Errorf("%q is allowed", path)
		}
	}
	for _, path := range []string{
		"",
		"s3://bucket/state/acme/" + someUID + "/savepoints/t1-r1-0/savepoint-1",
		"s3://bucket/state/acme2/acme/" + someUID + "/t1/r1", // its own job, under a root that was allowed
		"s3://bucket/state/acme/exports/1",
		"s3://bucket/state",
		"s3://bucket/state/acme22/x",
		"s3://bucket/state2/acme2/x",
		"s3://other/state/acme2/x",
		"s3://bucket/checkpoints/" + someUID + "/chk-5", // as Flink names them by itself
		flink.FromNothing,
	} {
		if acmeBorder().Crosses(path) {
			t.Errorf("%q is refused", path)
		}
	}
}

func TestABorderNamesEachNewPathOfASpec(t *testing.T) {
	const dir, snapshot = "s3://bucket/state/acme2/x", "s3://b/acme2/" + someUID + "/savepoints/s"
	spec := flink.Spec{
		StartFrom: flink.StartFrom{Snapshot: snapshot}, StateStorage: flink.StateStorage{Root: dir},
		FlinkConfiguration: map[string]string{"state.backend.forst.primary-dir": dir, "state.backend.rocksdb.localdir": "/tmp/a,/tmp/b"},
		Healing:            flink.Healing{Rules: []flink.HealingRule{{Set: flink.HealingValues{FlinkConfiguration: map[string]string{"dstl.dfs.base-path": dir}}}}},
		SQL:                "CREATE TABLE s WITH ('state.path'='" + snapshot + "'); CREATE TABLE shared WITH ('path'='" + dir + "')",
		Jar:                flink.Jar{Args: []string{"--from=" + snapshot}},
	}
	var fields []string
	for _, f := range acmeBorder().Spec(spec, flink.Spec{}) {
		fields = append(fields, f.Field)
	}
	want := []string{
		"spec.startFrom.snapshot", "spec.stateStorage.root", flink.SettingField("state.backend.forst.primary-dir"), "spec.healing.rules", "spec.sql", "spec.jar.args",
	}
	if !slices.Equal(fields, want) {
		t.Errorf("faults of %q, want %q", fields, want)
	}
	suspended := spec
	suspended.State = flink.StateSuspended
	if faults := acmeBorder().Spec(suspended, spec); len(faults) > 0 {
		t.Errorf("a job that has these paths cannot be suspended: %v", faults)
	}
}
