package flink

import "cmp"

// StopWay is how a healthy run passes its state on.
type StopWay string

// The ways, from the quickest to the slowest.
const (
	StopAtCheckpoint  StopWay = "checkpoint" // the run is canceled, so the rows since that checkpoint are processed again
	StopWithNative    StopWay = "native"     // a savepoint in the files of its state backend
	StopWithCanonical StopWay = "canonical"  // a savepoint that each backend reads
)

// Successor is what continues from the state of a run that stops.
type Successor int

// The successors.
const (
	SuccessorUnchecked Successor = iota // a later run, as after a suspend or in a cold switch
	SuccessorChecked                    // a run that has passed its check, see StopFacts.Options
	SuccessorPresumed                   // a run that another cluster has checked, or whose check is to come: the specs stand for that
	SuccessorInPlace                    // other tasks of the same run
)

// StopFacts is what is known before a healthy run is stopped. No zero value proves anything.
type StopFacts struct {
	Running, Next Spec
	Successor     Successor
	Unsaved       bool // a person has asked for a stop without a savepoint
	Arrives       bool // from another cluster, whose TaskManagers prove nothing about the room here

	Layout StateLayout // as the run has reported it
	Files  StateFiles
	Fence  Fence
	Disks  Disks // of the successor's cluster

	Options   OptionsCheck
	KeyGroups KeyGroupMismatch
	Verified  Verified // the newest checkpoint

	DisksMeasured bool         // the successor's TaskManagers have compared the state with their free disk,
	Shortage      DiskShortage // and this is what one of them lacks

	NoCheckpoint SwitchObstacle // why no checkpoint of the run can be passed on at all
	NoFetch      SwitchObstacle // what the successor's check or fetch has found against a fetched one
}

// Verified is what the state storage says of the files of a snapshot. The zero value means that it was not asked.
type Verified struct {
	Whole   bool           `json:",omitzero"` // each file exists with its size, and can be read
	Damage  Damage         `json:",omitzero"`
	Unknown SwitchObstacle `json:",omitzero"` // why it has not answered
}

// StopProof is the way of a stop with the facts that allow it, or a refusal.
type StopProof struct {
	Way     StopWay `json:",omitzero"` // empty: the run must not stop
	Fetches bool    `json:",omitzero"` // the successor fetches the checkpoint while the run works
	Basis   Basis   `json:",omitzero"`

	// Obstacle is why there is no way, or no quicker one. The next four are its details.
	Obstacle  SwitchObstacle   `json:",omitzero"`
	Option    string           `json:",omitzero"`
	Damage    Damage           `json:",omitzero"`
	Shortage  DiskShortage     `json:",omitzero"`
	KeyGroups KeyGroupMismatch `json:",omitzero"`
}

// AwaitsFiles reports whether the way is proven only once the checkpoint is verified.
func (p StopProof) AwaitsFiles() bool { return p.Basis.Files == filesAwaited }

// ProveStop chooses the quickest way for which each premise holds: the files are whole, the successor reads their format, the state
// fits, and rows that are processed again do no known harm.
func ProveStop(f StopFacts) StopProof {
	if !f.KeyGroups.IsZero() { // each kind of snapshot has the same key groups
		return StopProof{Obstacle: switchKeyGroups, KeyGroups: f.KeyGroups}
	}
	options := f.compareOptions()
	room, shortage := f.proveRoom(options)
	if room.fact == "" {
		return StopProof{Obstacle: room.obstacle, Shortage: shortage}
	}
	format := f.proveFormat(options)
	proof := f.atCheckpoint(options, format)
	if proof.Way == "" {
		proof = f.withSavepoint(options, format, proof.Obstacle)
	}
	proof.Basis.Room, proof.Option, proof.Damage = room.fact, options.Option, f.Verified.Damage
	return proof
}

// atCheckpoint has no way if none is proven, or if a savepoint is as quick.
func (f StopFacts) atCheckpoint(options OptionsCheck, format premise) StopProof {
	files, repeats := f.proveFiles(), f.proveRepeats()
	noFetch := cmp.Or(f.obstacleToFetch(), format.obstacle, repeats.obstacle, f.NoFetch)
	// ForSt writes only native savepoints, and those lack the timers of the heap.
	hasNoSavepoint := options.Writer == StateLayout{Backend: backendForSt, HeapTimers: true}
	switch {
	case f.Unsaved, hasNoSavepoint:
		format, repeats = format.waivedUnless(options.loss()), holds(repeatsAllowed)
		if files.obstacle != SwitchDamaged {
			files = files.waivedUnless("")
		}
	case f.Next.UpgradeMode == UpgradeLastState && format.obstacle == SwitchUncompared:
		format = holds(formatOfSameSpec)
	case f.Next.UpgradeMode == UpgradeLastState, f.Successor == SuccessorInPlace:
	case noFetch != "" && f.Verified.Damage.IsZero():
		return StopProof{Obstacle: noFetch}
	}
	if why := cmp.Or(files.obstacle, f.NoCheckpoint, format.obstacle, repeats.obstacle); why != "" {
		return StopProof{Obstacle: why}
	}
	return StopProof{
		Way: StopAtCheckpoint, Fetches: noFetch == "", Obstacle: noFetch,
		Basis: Basis{Files: files.fact, Format: format.fact, Repeats: repeats.fact},
	}
}

// withSavepoint needs no file of the state storage, and lets no row pass after it.
func (f StopFacts) withSavepoint(options OptionsCheck, format premise, why SwitchObstacle) StopProof {
	proof := StopProof{Way: StopWithNative, Obstacle: why, Basis: Basis{Files: filesRewritten, Format: format.fact, Repeats: repeatsNone}}
	switch writer := options.Writer; {
	case writer.Backend == backendForSt && (writer.HeapTimers || options.loss() != ""):
		return StopProof{Obstacle: switchNoCanonical}
	case writer.Backend == backendForSt:
		proof.Basis.Format = cmp.Or(format.fact, notKnown)
	case writer == StateLayout{Backend: backendRocksDB} && format.fact != "": // a native one lacks the timers of the heap
	default:
		proof.Way, proof.Basis.Format = StopWithCanonical, formatCanonical
	}
	return proof
}

// obstacleToFetch is why the successor cannot fetch the files of a checkpoint, or why that is not worth it.
func (f StopFacts) obstacleToFetch() SwitchObstacle {
	switch {
	case f.Files.Bytes == 0:
		return SwitchSmall
	case f.Next.Switch == SwitchSavepoint:
		return SwitchSwitchedOff
	case f.Successor == SuccessorInPlace:
		return f.Files.Obstacle
	case f.Next.Switch == SwitchCold:
		return SwitchStopsFirst
	case f.Running.ShareWith != "" || f.Next.ShareWith != "":
		return SwitchShared
	case f.Files.Obstacle != "":
		return f.Files.Obstacle
	case f.Running.StateStorage != f.Next.StateStorage:
		return SwitchOtherStorage
	case f.Next.Check == CheckNever, f.Successor == SuccessorUnchecked:
		return SwitchUnchecked
	}
	return ""
}

// ForecastStop is the proof as far as the specs and a job's status tell. The agent can still find an obstacle.
func ForecastStop(running, next Spec, st Status) StopProof {
	f := StopFacts{Running: running, Next: next, Files: st.Files, Fence: st.Fence}
	isCheckedFirst := next.Switch != SwitchCold && next.State != StateSuspended && next.Check != CheckNever
	if isCheckedFirst {
		f.Successor = SuccessorPresumed
	}
	return ProveStop(f)
}
