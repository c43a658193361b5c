package flink_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestAnOverrideLastsUntilTheSpecSaysSomethingElse(t *testing.T) {
	spec := flink.Spec{Parallelism: 2, FlinkConfiguration: map[string]string{"a": "1"}}
	all := []flink.Override{
		{Field: flink.FieldParallelism, Spec: "2", Value: "8"},
		{Field: flink.SettingField("pekko.ask.timeout"), Value: "30 s"},
	}
	got := spec.Tuned(all)
	if got.Parallelism != 8 || got.FlinkConfiguration["pekko.ask.timeout"] != "30 s" || got.FlinkConfiguration["a"] != "1" {
		t.Errorf("overrides are not in %+v", got)
	}
	if len(spec.FlinkConfiguration) != 1 {
		t.Error("the spec itself was changed")
	}
	spec.Parallelism = 3
	if got := spec.Tuned(all); got.Parallelism != 3 {
		t.Errorf("the spec says 3, and the job gets %d", got.Parallelism)
	}
}

func TestBadLimitsOfTuningAreNamed(t *testing.T) {
	for name, c := range map[string]struct {
		autoscale flink.Autoscale
		healing   string
		field     string // empty: it is right
	}{
		"none":              {},
		"on":                {autoscale: flink.Autoscale{MaxParallelism: 8, MaxLag: "30s", MaxMemory: "4Gi"}},
		"off without limit": {autoscale: flink.Autoscale{Mode: "off"}},
		"no limit":          {autoscale: flink.Autoscale{Mode: "on"}, field: "spec.autoscale.parallelism.max"},
		"min above max":     {autoscale: flink.Autoscale{MinParallelism: 9, MaxParallelism: 8}, field: "spec.autoscale.parallelism.max"},
		"min below 1":       {autoscale: flink.Autoscale{MinParallelism: -3, MaxParallelism: 8}, field: "spec.autoscale.parallelism.min"},
		"too many":          {autoscale: flink.Autoscale{MaxParallelism: 5000}, field: "spec.autoscale.parallelism.max"},
		"mode":              {autoscale: flink.Autoscale{Mode: "yes", MaxParallelism: 8}, field: "spec.autoscale.mode"},
		"down in a week":    {autoscale: flink.Autoscale{ScaleDownAfter: "168h", MaxParallelism: 8}},
		"down too soon":     {autoscale: flink.Autoscale{ScaleDownAfter: "1m", MaxParallelism: 8}, field: "spec.autoscale.scaleDownAfter"},
		"down is no time":   {autoscale: flink.Autoscale{ScaleDownAfter: "never", MaxParallelism: 8}, field: "spec.autoscale.scaleDownAfter"},
		"lag":               {autoscale: flink.Autoscale{MaxLag: "1s", MaxParallelism: 8}, field: "spec.autoscale.maxLag"},
		"memory":            {autoscale: flink.Autoscale{MaxMemory: "1Mi", MaxParallelism: 8}, field: "spec.autoscale.memory.max"},
		"healing":           {healing: "maybe", field: "spec.healing.mode"},
	} {
		t.Run(name, func(t *testing.T) {
			var got []string
			for _, f := range flink.Validate("team-a", "clicks", nil, flink.Spec{
				Cluster: "c1", FlinkVersion: "2.3", Jar: flink.Jar{URI: "file:///a.jar", EntryClass: "A"},
				Autoscale: c.autoscale, Healing: flink.Healing{Mode: c.healing},
			}) {
				got = append(got, f.String())
			}
			if c.field == "" && len(got) > 0 || c.field != "" && (len(got) != 1 || !strings.HasPrefix(got[0], c.field+": ")) {
				t.Errorf("faults: %q, want one of %q", got, c.field)
			}
		})
	}
}
