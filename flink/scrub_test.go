package flink_test

import (
	"slices"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestARestartOfTheAgentForgetsNeitherDamageNorRepair(t *testing.T) {
	at := time.Unix(1000, 0)
	damaged := flink.Scrub{At: at, Damage: flink.Damage{File: "f", Kind: flink.DamageMissing, Files: 1}}
	repaired, whole := damaged, flink.Scrub{At: at}
	repaired.RepairedAt = at
	for name, c := range map[string]struct{ earlier, now, want flink.Scrub }{
		"before its first check": {damaged, flink.Scrub{}, damaged},
		"after a repair":         {repaired, whole, repaired},
		"the file is back":       {damaged, whole, whole},
		"new damage":             {repaired, damaged, damaged},
	} {
		if got := c.now.Inheriting(c.earlier); got != c.want {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestIndependentIsADurationOrNever(t *testing.T) {
	for value, isValid := range map[string]bool{"": true, "never": true, "24h": true, "false": false, "0s": false, "721h": false} {
		faults := flink.ValidateEdit("default", "clicks", nil, flink.Spec{Snapshots: flink.Snapshots{Independent: value}}, nil)
		if slices.ContainsFunc(faults, func(f flink.Fault) bool { return f.Field == "spec.snapshots.independent" }) == isValid {
			t.Errorf("%q: %v", value, faults)
		}
	}
}
