package source

import (
	"strings"
	"testing"
)

func TestAReleaseThatTheHistoryLacksIsNamed(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	for range 2 { // the first time leaves nothing that passes for its sources
		_, err := Of(t.Context(), "0123456789abcdef")
		if err == nil || !strings.Contains(err.Error(), "lacks the release 0123456789abcdef") {
			t.Errorf("got %v", err)
		}
	}
}
