package recovery

// maxLost bounds how many changes a hub believes to have lost.
const maxLost = 1 << 16

// CountOn counts on from what a hub has, or from what its agent has on record: a hub that was restored from a copy has lost
// changes, and the agent takes a number that it knows for what it was then.
func CountOn(have, recorded int32) int32 {
	if lost := int64(recorded) - int64(have); 0 < lost && lost <= maxLost {
		have = recorded
	}
	return have + 1
}
