package flink_test

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestOnlyALaterMajorVersionNeedsConsentForState(t *testing.T) {
	for _, c := range []struct {
		before, after, mode string
		allowed, needs      bool
	}{
		{"1.20", "2.3", flink.UpgradeSavepoint, false, true},
		{"1.20", "2.3", flink.UpgradeLastState, false, true},
		{"1.20", "2.3", flink.UpgradeStateless, false, false},
		{"1.20", "2.3", flink.UpgradeSavepoint, true, false},
		{"2.3", "2.3", flink.UpgradeSavepoint, false, false},
		{"2.3", "1.20", flink.UpgradeSavepoint, false, false},
		{"9.1", "10.0", flink.UpgradeSavepoint, false, true},
		{"", "2.3", flink.UpgradeSavepoint, false, false},
	} {
		faults := flink.NeedsConsent(flink.Spec{FlinkVersion: c.before}, flink.Spec{FlinkVersion: c.after, UpgradeMode: c.mode, AllowMajorUpgrade: c.allowed})
		if len(faults) > 0 != c.needs {
			t.Errorf("%s to %s, %s, allowed %t: %v", c.before, c.after, c.mode, c.allowed, faults)
		}
	}
}

func TestAnotherStateBackendNeedsASavepoint(t *testing.T) {
	with := func(backend, mode string) flink.Spec {
		return flink.Spec{UpgradeMode: mode, FlinkConfiguration: map[string]string{"state.backend.type": backend}}
	}
	for _, c := range []struct {
		before, after, mode string
		refused             bool
	}{
		{"hashmap", "rocksdb", flink.UpgradeLastState, true},
		{"hashmap", "rocksdb", flink.UpgradeSavepoint, false},
		{"rocksdb", "rocksdb", flink.UpgradeLastState, false},
		{"", "rocksdb", flink.UpgradeLastState, true},
		{"rocksdb", "", flink.UpgradeLastState, true},
		{"", "hashmap", flink.UpgradeLastState, false},
		{"RocksDB", "rocksdb", flink.UpgradeLastState, false},
	} {
		if faults := flink.NeedsSavepoint(with(c.before, c.mode), with(c.after, c.mode)); len(faults) > 0 != c.refused {
			t.Errorf("%q to %q, %s: %v", c.before, c.after, c.mode, faults)
		}
	}
}
