package fencemodel

import (
	"math/bits"
	"slices"
)

// A set holds snapshots, or their transactions, by number. Number 0 is no snapshot.
type set uint8

const newTransaction set = 1 << 7 // has all input after the chosen snapshot

func only(n uint8) set         { return 1 << n }
func below(n uint8) set        { return only(n) - 1 }
func (s set) has(n uint8) bool { return s&only(n) != 0 }
func (s set) newest() uint8    { return uint8(bits.Len8(uint8(s|1)) - 1) }
func (s set) size() uint8      { return uint8(bits.OnesCount8(uint8(s))) }

type op uint8

const (
	idle op = iota
	preCommit
	writeMetadata
	commitGate
	addToStore
	announce
	gate // ends the job if the marker exists
	tellSinks
	cleanUp
	writeVoid
	writeOrigin
	deploy
	recordEnd

	writeMarker
	readEnded
	list
	startTasks
	work
	commit
	done
)

// A script is what the old JobManager does next, in order.
type script [8]op

type state struct {
	// The storage. Ended is a set of runs; lost are snapshots without their files.
	marker                             bool
	metadata, lost, void, stops, ended set
	origin                             uint8

	// The sinks. A snapshot holds its own transaction and those before it; their count is its position in the input.
	open, committed set
	holds           [5]set

	// The old side. Run 2 numbers its snapshots from firstOfRun2; latest is the newest checkpoint in Flink's store.
	todo                              script
	last, latest, told, firstOfRun2   uint8
	restarts                          uint8
	position                          set
	over, stopping, saved, readFailed bool
	lateStart, lateCommit             uint8 // sent to the tasks, which act at any later step
	lateDelete, lateFileDelete        set
	stopOpen                          bool // the truth, to check what the new term concludes from the storage

	// The new term.
	at, chosen       uint8
	sawEnded         set
	hasChosen, retry bool
}

var initial = state{metadata: 1 << 1, committed: 1 << 1, holds: [5]set{1: 1 << 1}, position: 1 << 1, last: 1, latest: 1, told: 1}

func (s *state) runOf(n uint8) uint8 {
	if s.firstOfRun2 != 0 && n >= s.firstOfRun2 {
		return 2
	}

	return 1
}

func (s *state) commit(transactions set) {
	s.committed |= s.open & transactions
	s.open &^= transactions
}

func (s *state) end() { s.todo, s.over = script{recordEnd}, true }

// choice is the newest valid snapshot. A run without a valid snapshot of its own stands for its origin.
func (s *state) choice() uint8 {
	n := (s.metadata &^ s.void).newest()
	if s.origin != 0 && s.runOf(n) == 1 {
		return s.origin
	}

	return n
}

func (s *state) mustWait(ended set) bool {
	for n := range s.last + 1 {
		resolved := (s.metadata&^s.void).newest() >= n || s.void.has(n) || ended.has(s.runOf(n)) ||
			s.origin != 0 && s.runOf(n) == 1
		if s.stops.has(n) && !resolved {
			return true
		}
	}

	return false
}

type model struct {
	without                           rule
	snapshots, restarts               uint8
	checkpoint, stop, restore, newRun script
	newTerm                           []op
	emit                              func(s state, text string, n uint8) // # in the text stands for n
}

func newModel(without rule, snapshots, restarts uint8) *model {
	m := &model{
		without: without, snapshots: snapshots, restarts: restarts,
		checkpoint: script{preCommit, writeMetadata, commitGate, addToStore},
		stop:       script{announce, gate, preCommit, writeMetadata, tellSinks, cleanUp},
		restore:    script{writeVoid, gate, deploy},
		newRun:     script{writeOrigin, gate, deploy},
		newTerm:    []op{writeMarker, readEnded, list, startTasks, work, commit, done},
	}
	switch without {
	case markerBeforeList:
		m.newTerm = []op{readEnded, list, writeMarker, startTasks, work, commit, done}
	case gateBeforeCommit:
		m.checkpoint = script{preCommit, writeMetadata, addToStore}
	case metadataBeforeGate:
		m.checkpoint = script{preCommit, commitGate, writeMetadata, addToStore}
	case gateBeforeRestore:
		m.restore, m.newRun = script{writeVoid, deploy}, script{writeOrigin, deploy}
	case voidRecords:
		m.restore = script{gate, deploy}
	case voidBeforeGate:
		m.restore = script{gate, writeVoid, deploy}
	case originRecords:
		m.newRun = script{gate, deploy}
	case announceStops:
		m.stop = script{gate, preCommit, writeMetadata, tellSinks, cleanUp}
	default: // The steps themselves look for the other rules.
	}

	return m
}

// oldEvents emits what can happen to the old job from outside its script.
func (m *model) oldEvents(s state) {
	if s.firstOfRun2 == 0 {
		for k := range s.last + 1 {
			if (s.metadata &^ s.void &^ s.lost).has(k) && s.holds[k].has(s.told) {
				t := s
				t.todo, t.firstOfRun2, t.latest, t.told = m.newRun, s.last+1, k, k
				t.over, t.saved, t.lateStart = false, false, 0
				m.emit(t, "old: the run is gone, and the agent starts run 2 from snapshot #", k)
			}
		}
	}
	if s.over {
		return
	}
	if s.todo[0] == idle && s.lateStart == 0 && s.last < m.snapshots {
		t := s
		t.last++
		t.todo, t.stopping = m.checkpoint, false
		m.emit(t, "old: triggers checkpoint #", t.last)
		t.todo, t.stopping = m.stop, true
		m.emit(t, "old: begins a stop with savepoint #", t.last)
	}
	if slices.Contains(s.todo[:], writeMetadata) {
		t := s
		t.todo = script{}
		m.emit(t, "old: snapshot # fails, and the job continues", s.last)
	}
	// A run that fails before it has recorded its origin repeats its start, which changes nothing here.
	if s.restarts < m.restarts && s.todo[0] != writeOrigin && (!s.saved || m.without == noRestoreAfterStop) {
		t := s
		t.todo, t.lateStart = m.restore, 0
		t.restarts++
		m.emit(t, "old: Flink restarts the job from checkpoint #", s.latest)
	}
	s.end()
	m.emit(s, "old: the job finishes, fails, or is cancelled by the timer", 0)
}

// oldJobManager emits the next step of the script.
func (m *model) oldJobManager(s state) {
	next, n := s.todo[0], s.last
	copy(s.todo[:], s.todo[1:])
	switch next {
	case preCommit:
		s.position |= only(n)
		s.holds[n], s.open = s.position, s.open|only(n)
		m.emit(s, "old: sinks pre-commit transaction #", n)
	case writeMetadata:
		s.metadata, s.saved, s.stopOpen = s.metadata|only(n), s.stopping, false
		m.emit(s, "old: writes _metadata of #", n)
	case commitGate:
		m.commitGate(s)
	case addToStore:
		s.latest, s.told, s.lateCommit, s.lateDelete = n, n, n, s.metadata&below(n)
		m.emit(s, "old: adds checkpoint # to Flink's store", n)
	case announce:
		s.stops, s.stopOpen = s.stops|only(n), true
		m.emit(s, "old: writes stopping-#", n)
	case gate:
		if s.marker {
			s.end()
			m.emit(s, "old: finds the marker and ends the job", 0)
		} else {
			m.emit(s, "old: finds no marker", 0)
		}
	case tellSinks:
		s.told, s.lateCommit = n, n
		m.emit(s, "old: tells the sinks to commit savepoint #", n)
	case cleanUp:
		if !s.marker {
			s.lateDelete = s.metadata & below(n)
		}
		s.end()
		m.emit(s, "old: has stopped, and gives up its checkpoints if it finds no marker", 0)
	case writeVoid:
		s.void |= below(n+1) &^ below(max(s.latest+1, s.firstOfRun2))
		s.stopOpen = false
		m.emit(s, "old: marks the run's snapshots after # void", s.latest)
	case writeOrigin:
		s.origin, s.stopOpen = s.latest, false
		m.emit(s, "old: records # as the origin of run 2", s.latest)
	case deploy:
		s.lateStart, s.position = s.latest, s.holds[s.latest]
		m.emit(s, "old: deploys tasks from #", s.latest)
	case recordEnd:
		s.ended |= only(s.runOf(n + 1))
		s.stopOpen = s.stopOpen && s.runOf(s.stops.newest()) != s.runOf(n+1)
		if m.without == keepAtEnd {
			s.lateDelete |= only(s.latest)
		}
		m.emit(s, "old: records that the job has ended", 0)
	default: // idle
	}
}

func (m *model) commitGate(s state) {
	refused := s
	refused.todo = script{}
	if m.without == keepRefused {
		refused.lateDelete |= only(s.last)
	}
	if m.without == noFileMerging {
		refused.lateFileDelete |= only(s.last)
	}
	if s.marker {
		m.emit(refused, "old: finds the marker and refuses checkpoint #", s.last)
		return
	}
	m.emit(s, "old: finds no marker and accepts checkpoint #", s.last)
	if !s.readFailed {
		refused.readFailed = true
		m.emit(refused, "old: cannot read the marker and refuses checkpoint #", s.last)
	}
}

// oldLateSteps emits what the old side has ordered. It can happen after the job's end too.
func (m *model) oldLateSteps(s state) {
	if t := s; s.lateStart != 0 {
		t.commit(s.holds[s.lateStart])
		t.lateStart, t.open = 0, t.open&newTransaction
		if m.without == prefixPerTerm {
			t.open = 0
		}
		m.emit(t, "old: tasks start, commit # again and abort the other transactions with their prefix", s.lateStart)
	}
	if t := s; s.lateCommit != 0 {
		t.commit(s.holds[s.lateCommit])
		t.lateCommit = 0
		m.emit(t, "old: sinks commit up to #", s.lateCommit)
	}
	if t := s; s.lateDelete != 0 {
		n := s.lateDelete.newest()
		t.metadata, t.lost, t.lateDelete = s.metadata&^only(n), s.lost|only(n), s.lateDelete&^only(n)
		m.emit(t, "old: deletes snapshot #", n)
	}
	if t := s; s.lateFileDelete != 0 {
		t.lost, t.lateFileDelete = s.lost|s.lateFileDelete, 0
		m.emit(t, "old: TaskManagers delete the merged files of #", s.lateFileDelete.newest())
	}
}

func (m *model) indexOf(o op) uint8 { return uint8(slices.Index(m.newTerm, o)) }

func (m *model) newTermSteps(s state) {
	next := m.newTerm[s.at]
	if t := s; !s.retry && (next == work || next == commit) {
		t.retry, t.at = true, m.indexOf(startTasks)
		if m.without == chooseOnce {
			t.at, t.hasChosen = m.indexOf(readEnded), false
		}
		m.emit(t, "new: the first attempt fails", 0)
	}
	s.at++
	switch next {
	case writeMarker:
		s.marker = true
		m.emit(s, "new: writes the marker", 0)
	case readEnded:
		s.sawEnded = s.ended
		m.emit(s, "new: reads whether the old job has ended", 0)
	case list:
		wait := s.mustWait(s.sawEnded)
		s.sawEnded = 0
		if wait {
			s.at = m.indexOf(readEnded)
			m.emit(s, "new: lists, and waits for an announced stop", 0)
		} else {
			s.chosen, s.hasChosen = s.choice(), true
			m.emit(s, "new: lists, and chooses snapshot #", s.chosen)
		}
	case startTasks:
		s.commit(s.holds[s.chosen])
		s.open = 0
		m.emit(s, "new: tasks start, commit # and abort the later transactions", s.chosen)
	case work:
		s.open |= newTransaction
		m.emit(s, "new: sinks pre-commit all input after #", s.chosen)
	case commit:
		s.commit(newTransaction)
		m.emit(s, "new: completes a checkpoint and commits", 0)
	default: // done
	}
}
