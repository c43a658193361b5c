package failure

import (
	"regexp"

	"github.com/waterwheel-io/waterwheel/flink"
)

// MetadataDamaged is the sentence of a snapshot whose own file is to blame, and not its storage.
const MetadataDamaged = "the file _metadata of the snapshot to start from is damaged; start from an earlier snapshot"

// damagedRow matches the launcher's DamagedSnapshot.
var damagedRow = Row{
	ID: "snapshot-corrupt", Where: []Where{AtStart, AtRestore},
	Texts:    []string{"/_metadata is damaged: "},
	Kind:     Permanent,
	Sentence: MetadataDamaged,
}

var checkpointBefore = regexp.MustCompile(`; the checkpoint before it is (chk-\d{1,18})\b`)

// Damage reports whether the launcher has found the _metadata of a snapshot damaged. before is the name of the newest sound
// checkpoint before it in the same directory; empty: there is none. c may be nil.
func Damage(c *flink.Cause) (before string, damaged bool) {
	if c == nil || !damagedRow.matchesMessage(c.Message) {
		return "", false
	}
	if m := checkpointBefore.FindStringSubmatch(c.Message); m != nil {
		before = m[1]
	}
	return before, true
}
