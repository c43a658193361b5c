package figures

import (
	"slices"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestRestartsAreCountedAcrossRuns(t *testing.T) {
	type sample struct {
		jobID string
		count float64
	}
	for name, test := range map[string]struct {
		minutes [][]sample
		want    []int32
	}{
		"before the first sample": {[][]sample{{{"a", 7}}, {{"a", 7}}}, []int32{0, 0}},
		"by Flink":                {[][]sample{{{"a", 0}, {"a", 1}, {"a", 3}}, {{"a", 3}}, {{"a", 4}}}, []int32{3, 0, 1}},
		"a new run":               {[][]sample{{{"a", 2}}, {{"b", 0}}, {{"c", 2}}}, []int32{0, 1, 3}},
		"a run without a count":   {[][]sample{{{"a", 2}}, {{"b", -1}}, {{"b", 0}}}, []int32{0, 1, 0}},
		"a new JobManager":        {[][]sample{{{"a", 2}}, {{"a", 0}}}, []int32{0, 1}},
		"a gap":                   {[][]sample{{{"a", 2}}, {{"", -1}}, {{"a", 2}}}, []int32{0, 0, 0}},
	} {
		var jobID string
		k := New(anyJob)
		k.Status = func(string) flink.Status { return flink.Status{Flink: flink.FlinkStatus{JobID: jobID}} }
		began := time.Now().Truncate(time.Minute).Add(-10 * time.Minute)
		for minute, samples := range test.minutes {
			for i, s := range samples {
				f := flink.Unmeasured(began.Add(time.Duration(minute)*time.Minute + time.Duration(i)*10*time.Second))
				jobID, f.Restarts = s.jobID, s.count
				k.Put("c1", "j", []flink.Figures{f})
			}
		}
		hour, _ := k.Past("j")
		var got []int32
		for _, f := range hour {
			got = append(got, f.NewRestarts)
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: %v, want %v", name, got, test.want)
		}
	}
}
