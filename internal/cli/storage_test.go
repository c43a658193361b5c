package cli

import (
	"testing"

	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func TestTheStoredSizeSaysWhatItCounts(t *testing.T) {
	listed := []*flinkv1.StoredSnapshot{flinkv1.StoredSnapshot_builder{Bytes: 2 << 30}.Build()}
	for want, have := range map[string]flinkv1.Inventory_builder{
		"2.0 GiB":      {Items: listed},
		"over 2.0 GiB": {Items: listed, More: 1},
		"9.0 GiB":      {Items: listed, More: 1, Bytes: 9 << 30},
		"9.0 GiB, with 3.0 GiB of deleted runs that later checkpoints may need": {Items: listed, Bytes: 9 << 30, ReleasedBytes: 3 << 30},
	} {
		if got := storedSize(have.Build()); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
