package flink

import "testing"

func TestOnlyAutoscaledJobsGetKeyGroups(t *testing.T) {
	for want, specs := range map[int32][]Spec{
		0:    {{Parallelism: 8}, {Autoscale: Autoscale{Mode: TuningOff, MaxParallelism: 8}}},
		720:  {{Autoscale: Autoscale{MaxParallelism: 360}}, {Autoscale: Autoscale{Mode: TuningAdvise, MaxParallelism: 8}}},
		5040: {{Autoscale: Autoscale{MaxParallelism: MaxParallelism}}, {Parallelism: 800, Autoscale: Autoscale{MaxParallelism: 8}}},
	} {
		for _, s := range specs {
			if got := ProgramOf(s).KeyGroups; got != want {
				t.Errorf("%+v: %d key groups, want %d", s.Autoscale, got, want)
			}
		}
	}
}
