package memlimit

import (
	"testing"
	"testing/fstest"
)

func TestTheCollectorKnowsTheLimitOfTheContainer(t *testing.T) {
	for _, c := range []struct {
		file, text string
		want       int64
	}{
		{"memory.max", "1000000000\n", 900_000_000},
		{"memory/memory.limit_in_bytes", "1000000000\n", 900_000_000},
		{"memory.max", "max\n", 0},
		{"memory/memory.limit_in_bytes", "9223372036854771712\n", 0},
	} {
		if got, ok := read(fstest.MapFS{c.file: {Data: []byte(c.text)}}); got != c.want || ok != (c.want > 0) {
			t.Errorf("%s is %q: the limit is %d, want %d", c.file, c.text, got, c.want)
		}
	}
}
