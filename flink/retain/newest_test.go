package retain_test

import (
	"slices"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/retain"
)

func TestCandidates(t *testing.T) {
	chk7 := func(name string) flink.Stored {
		return flink.Stored{Name: name, Path: "s3://b/j/" + name + "/checkpoints/x/chk-7", At: now}
	}
	stop := func(name string, number int64, later time.Duration) flink.Stored {
		return flink.Stored{Name: "savepoints/" + name, Path: "s3://b/j/savepoints/" + name + "/s", Number: number, At: now.Add(later)}
	}
	void := stop("t1-r2-0", 8, time.Hour)
	void.Void = true
	for name, c := range map[string]struct {
		stored []flink.Stored
		want   []string
	}{
		"nothing is complete":      {[]flink.Stored{{Name: "t1/r2"}}, nil},
		"runs count before times":  {[]flink.Stored{stop("t1-r9-0", 0, time.Hour), chk7("t1/r10"), chk7("t2/r11")}, []string{"t1/r10"}},
		"the later stop":           {[]flink.Stored{stop("t1-r2-9", 0, time.Hour), stop("t1-r2-10", 0, 0)}, []string{"savepoints/t1-r2-10"}},
		"a later savepoint":        {[]flink.Stored{chk7("t1/r2"), stop("t1-r2-0", 8, -time.Hour)}, []string{"savepoints/t1-r2-0"}},
		"a later checkpoint":       {[]flink.Stored{chk7("t1/r2"), stop("t1-r2-0", 6, time.Hour)}, []string{"t1/r2"}},
		"only the last stop":       {[]flink.Stored{chk7("t1/r2"), stop("t1-r2-0", 0, time.Hour), stop("t1-r2-1", 6, 0)}, []string{"t1/r2"}},
		"those that do not commit": {[]flink.Stored{chk7("t1/r2"), void, stop("t1-r2-asked-1", 9, time.Hour)}, []string{"t1/r2"}},
		"no number, a later time":  {[]flink.Stored{chk7("t1/r2"), stop("t1-r2-0", 0, time.Hour)}, []string{"savepoints/t1-r2-0", "t1/r2"}},
		"no number, an older time": {[]flink.Stored{chk7("t1/r2"), stop("t1-r2-0", 0, -time.Hour)}, []string{"t1/r2", "savepoints/t1-r2-0"}},
	} {
		for range 2 {
			slices.Reverse(c.stored)
			var got []string
			for _, s := range retain.Candidates(c.stored)[1] {
				got = append(got, s.Name)
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("%s: %q, want %q", name, got, c.want)
			}
			if newest, ok := retain.Newest(c.stored)[1]; ok != (c.want != nil) || ok && newest.Name != c.want[0] {
				t.Errorf("%s: the newest is %q, want the first of %q", name, newest.Name, c.want)
			}
		}
	}
}
