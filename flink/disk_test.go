package flink

import "testing"

func TestDiskAndAccountAreValidated(t *testing.T) {
	for _, c := range []struct{ disk, account, faultOf string }{
		{"50Gi", "billing.eu", ""},
		{"50 gb", "", ""},
		{"50", "", FieldTaskManagerDisk},
		{"-1Gi", "", FieldTaskManagerDisk},
		{"much", "", FieldTaskManagerDisk},
		{"", "Billing", "spec.serviceAccount"},
	} {
		s := Default(Spec{
			Cluster: "c", FlinkVersion: "2.3", Jar: Jar{URI: "local://" + UserLib + "/job.jar"},
			TaskManager: TaskManager{Disk: c.disk}, ServiceAccount: c.account,
		})
		got := ""
		for _, f := range validate(faults{}, DefaultTenant, "job", nil, s) {
			got += f.Field
		}
		if got != c.faultOf {
			t.Errorf("%+v: faults of %q", c, got)
		}
	}
}

func TestAnotherDiskOrAccountNeedsANewRunAndAnotherSpellingDoesNot(t *testing.T) {
	with := func(disk, account string) Spec {
		return Spec{TaskManager: TaskManager{Disk: disk}, ServiceAccount: account}
	}
	for other, same := range map[[2]string]bool{{"1024Mi", "a"}: true, {"2Gi", "a"}: false, {"", "a"}: false, {"1Gi", "b"}: false} {
		if SameRun(with("1Gi", "a"), with(other[0], other[1])) != same {
			t.Errorf("%q: same run is %t", other, !same)
		}
	}
}
