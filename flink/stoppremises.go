package flink

import "cmp"

// Basis has a fact for each premise of a stop.
type Basis struct {
	Files, Format, Room, Repeats StopFact `json:",omitzero"`
}

// StopFact is why a premise of a stop holds.
type StopFact string

const (
	filesAwaited   StopFact = "Awaited"
	filesWhole     StopFact = "Whole"
	filesRewritten StopFact = "Rewritten"

	formatOfSameOptions StopFact = "SameOptions"
	formatOfSameSpec    StopFact = "SameSpec"
	formatCanonical     StopFact = "Canonical"

	roomNotLess StopFact = "NotLess"
	roomEnough  StopFact = "Enough"

	repeatsNone     StopFact = "None"
	repeatsHarmless StopFact = "Harmless"
	repeatsAllowed  StopFact = "Allowed"

	// notKnown lets a stop go ahead where a person has asked for just that, or where no way has more proof.
	notKnown StopFact = "NotKnown"
)

// premise has either the fact by which it holds, or an obstacle.
type premise struct {
	fact     StopFact
	obstacle SwitchObstacle
}

func holds(fact StopFact) premise           { return premise{fact: fact} }
func fails(obstacle SwitchObstacle) premise { return premise{obstacle: obstacle} }

// waivedUnless does without a proof, but not against a known loss.
func (p premise) waivedUnless(loss SwitchObstacle) premise {
	if loss != "" {
		return fails(loss)
	}
	return holds(cmp.Or(p.fact, notKnown))
}

func (f StopFacts) proveFiles() premise {
	switch v := f.Verified; {
	case !v.Damage.IsZero():
		return fails(SwitchDamaged)
	case v.Unknown != "":
		return fails(v.Unknown)
	case v.Whole:
		return holds(filesWhole)
	}
	return holds(filesAwaited)
}

func (f StopFacts) hasComparedOptions() bool {
	return f.Successor == SuccessorChecked && f.Options.isCompared()
}

// compareOptions takes what the check has found, and what the specs tell if it has compared nothing.
func (f StopFacts) compareOptions() OptionsCheck {
	if f.hasComparedOptions() {
		return f.Options
	}
	ofSpecs := compareSpecs(f.Running, f.Next)
	ofSpecs.Bytes, ofSpecs.Unfit = f.Options.Bytes, f.Options.Unfit
	if f.Layout.Backend != "" && ofSpecs.Writer == ofSpecs.Reader {
		ofSpecs.Writer, ofSpecs.Reader = f.Layout, f.Layout
	}
	return ofSpecs
}

// proveFormat is whether the successor reads the files of the run's own state backend in full.
func (f StopFacts) proveFormat(options OptionsCheck) premise {
	switch {
	case f.Running.FlinkVersion != f.Next.FlinkVersion:
		return fails(SwitchOtherFlink)
	case options.Obstacle() != "":
		return fails(options.Obstacle())
	case f.hasComparedOptions(), f.Successor == SuccessorInPlace:
		return holds(formatOfSameOptions)
	case f.Successor == SuccessorPresumed:
		return holds(formatOfSameSpec)
	}
	return fails(SwitchUncompared)
}

// proveRepeats is whether the rows since the last checkpoint may be processed again.
func (f StopFacts) proveRepeats() premise {
	isAllowed := f.Next.UpgradeMode == UpgradeLastState
	if f.Successor == SuccessorInPlace {
		isAllowed = f.Next.Rescale == RescaleMayRepeat
	}
	switch why := f.Fence.obstacleToRescale(false); {
	case why == "":
		return holds(repeatsHarmless)
	case isAllowed:
		return holds(repeatsAllowed)
	default:
		return fails(cmp.Or(repeatObstacles[why], SwitchOlderRun))
	}
}

var repeatObstacles = map[RescaleObstacle]SwitchObstacle{
	RescaleSinksRepeat: SwitchSinksRepeat, RescaleSinksUnknown: SwitchSinksUnknown,
	rescaleUnknownSource: switchUnknownSource, rescaleAsyncIO: switchAsyncIO,
}

// DiskShortage is how many bytes one TaskManager needs for its share of the state, and how many it has.
type DiskShortage struct {
	Needs, Has int64 `json:",omitzero"`
}

// proveRoom is whether the state fits into the successor's TaskManagers. The run that works proves it for the room that it has.
func (f StopFacts) proveRoom(options OptionsCheck) (premise, DiskShortage) {
	if f.Shortage != (DiskShortage{}) {
		return fails(SwitchDiskFull), f.Shortage
	}
	roomOf, spare, obstacle := f.diskOf, bytesOf(minDisk), SwitchDiskTooSmall
	if options.Reader.Backend == backendHeap {
		roomOf, spare, obstacle = func(s Spec) int64 { return bytesOf(s.TaskManager.Memory) }, 0, switchHeapTooSmall
	}
	state, taskManagers := cmp.Or(options.Bytes, f.Files.Bytes), int64(max(f.Next.TaskManagers(), 1))
	each := DiskShortage{Needs: state/taskManagers + spare, Has: roomOf(f.Next)}
	keepsBackend := options.Writer.Backend == options.Reader.Backend
	keepsRoom := each.Has*taskManagers >= roomOf(f.Running)*int64(max(f.Running.TaskManagers(), 1))
	// Cluster or program may have chosen the backend of specs that name none.
	mayBeOnDisk := options.Reader.Backend == backendHeap && !f.hasComparedOptions()
	hasAllLocally := options.Reader.Backend == backendHeap || options.Reader.Backend == backendRocksDB
	switch {
	case state < LargeState:
		return holds(roomEnough), DiskShortage{}
	case each.Has == 0 && f.DisksMeasured:
		return holds(roomEnough), DiskShortage{}
	case each.Has == 0, mayBeOnDisk, !hasAllLocally:
		return holds(notKnown), DiskShortage{}
	case keepsBackend && keepsRoom && !f.Arrives:
		return holds(roomNotLess), DiskShortage{}
	case each.Needs <= each.Has:
		return holds(roomEnough), DiskShortage{}
	}
	return fails(obstacle), each
}

// diskOf is the size of the disk that has a TaskManager's RocksDB; 0: no spec tells.
func (f StopFacts) diskOf(s Spec) int64 {
	hasOwnDirectory := s.setting("state.backend.rocksdb.localdir") != ""
	if f.Disks.Kind == DiskOfHost || s.ShareWith != "" || hasOwnDirectory {
		return 0
	}
	return bytesOf(cmp.Or(f.Disks.Of(s), UnreservedDisk))
}
