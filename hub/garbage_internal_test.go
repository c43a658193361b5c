package hub

import "testing"

func TestAHubLeavesNoMoreGarbageThanItCanSpare(t *testing.T) {
	for inUse, want := range map[uint64]int{0: 400, 8 << 20: 400, 64 << 20: 200, 128 << 20: 100, 4 << 30: 100} {
		if got := garbage(inUse); got != want {
			t.Errorf("%d MiB in use: %d %%, want %d %%", inUse>>20, got, want)
		}
	}
}
