package explain

import (
	"strings"
	"testing"
)

func TestALongTextIsCutBetweenCharacters(t *testing.T) {
	if got := Bounded(strings.Repeat("é", 500)); len(got) > quotedBytes+len("…") || !strings.HasSuffix(got, "é…") {
		t.Errorf("bounded to %d bytes, %q", len(got), got[len(got)-8:])
	}
}
