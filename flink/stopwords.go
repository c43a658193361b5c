package flink

import (
	"cmp"
	"fmt"
	"strings"
)

// Reason says why a stop has no way, or no quicker one, as the end of a sentence. It has no text of the job.
func (p StopProof) Reason() string {
	needs, has := Size(p.Shortage.Needs), Size(p.Shortage.Has)
	switch p.Obstacle {
	case SwitchOtherOption:
		return cmp.Or(p.Option, anOption) + optionChanges
	case SwitchDamaged:
		return p.Damage.Sentence("the old run's checkpoint")
	case SwitchDiskTooSmall:
		return fmt.Sprintf("each TaskManager needs %s of disk for its share of the state, and would have %s: raise %s",
			needs, has, FieldTaskManagerDisk)
	case SwitchDiskFull:
		return fmt.Sprintf("a new TaskManager needs %s of disk for its share of the state, and has %s free: raise %s, "+
			"or set spec.switch to %s if the running job fills the same disk", needs, has, FieldTaskManagerDisk, SwitchCold)
	case switchKeyGroups:
		return p.KeyGroups.Reason()
	case switchHeapTooSmall:
		return fmt.Sprintf("each TaskManager would keep at least %s of state on its heap, and have %s of memory: "+
			"raise spec.taskManager.memory, or use state.backend.type: rocksdb", needs, has)
	default:
		return p.Obstacle.Reason()
	}
}

var factWords = map[StopFact]string{
	filesAwaited:        "not verified yet",
	filesWhole:          "verified",
	filesRewritten:      "written anew",
	formatOfSameOptions: "the same",
	formatOfSameSpec:    "the same by the specs",
	formatCanonical:     "canonical",
	roomNotLess:         "as much as before",
	roomEnough:          "enough",
	repeatsNone:         "none",
	repeatsHarmless:     "no known harm",
	repeatsAllowed:      "allowed",
	notKnown:            "not known",
}

// String lists the facts for people.
func (b Basis) String() string {
	return strings.Join([]string{
		"files: " + factWords[b.Files], "format: " + factWords[b.Format], "room: " + factWords[b.Room], "repeated rows: " + factWords[b.Repeats],
	}, "; ")
}
