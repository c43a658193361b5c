package move

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/retain"
)

// search is how a failover finds the job's newest committed state. It takes a snapshot only if nothing speaks for another one.
type search struct {
	Below       string    // the job's directory in the state storage
	EarlierTerm int32     // a term that was lost before, if the job has saved nothing since
	LostTerms   bool      // the job may have had terms that the hub does not know
	Watched     int32     // such a term, whose traces the target reads; 0: that of the source
	SnapshotAt  time.Time // what the job did since is done again
	PassedAt    time.Time // since when the target can list, if the job does not need that list to start
	Final       bool      // the snapshot was chosen behind the fence, and no other one of the source may replace it
	Doubted     string    // the job came with this snapshot, and only a person may choose it
	StartsEmpty bool      // the job's version is stateless, so it only keeps the snapshot, and waits for no certainty
	// HeadWasKnown is set if the source knew the job's head when it last had its record. The search ends the doubt of that loss.
	HeadWasKnown bool
	// ChoiceGivenIn is the first term that was told to start from a person's choice; 0: none was.
	ChoiceGivenIn int32
	// Unusable is the last snapshot that the job could not start from. Missing: it could not be read.
	Unusable, UnusableWhy string
	Missing               bool
	Refused               flink.RefusedChange // that makes it unusable; zero: there is another reason
}

// found is the result of a search.
type found struct {
	path  string // empty: the job has no state yet
	at    time.Time
	place place
	doubt string // why it may not be the newest
	// isUnlisted is set if the newest may be in a directory that the list does not show, so that no candidate is likely.
	isUnlisted bool
	isOrigin   bool // the last run started from it, and has saved nothing
}

// place orders the states of a job.
type place struct {
	term, run int32
	number    int64
}

func (p place) compare(o place) int {
	return cmp.Or(cmp.Compare(p.term, o.term), cmp.Compare(p.run, o.run), cmp.Compare(p.number, o.number))
}

func (p place) before(o place) bool { return p.compare(o) < 0 }

// placeOf counts a savepoint without a number as the last snapshot of its run.
func placeOf(s flink.Stored) place {
	number, isCheckpoint := flink.CheckpointID(s.Path)
	if !isCheckpoint {
		number = cmp.Or(s.Number, math.MaxInt64)
	}
	return place{s.Term(), s.Writer("").Run, number}
}

// chooseState starts the job if its state is certain.
func (f *failover) chooseState(facts Facts) {
	have, sign := facts.Target.Inventory, f.sign(facts.Target)
	if f.looksAtOtherTerm(have, sign) {
		f.Asked++
		f.enter(Preparing, facts.Now, "")
		return
	}
	state := found{path: f.Snapshot, at: f.SnapshotAt}
	if (f.wishStands(have, sign) || f.wishWasOnlyTried(facts)) && !f.LostTerms { // a restored hub may have lost its refusal
		f.Chosen = f.Wish.From
	}
	if f.choiceWasCarriedOut(have) {
		f.Chosen = ""
	}
	f.StartsEmpty = f.Chosen == "" && !facts.Stateful && facts.KeepsHead
	if f.Chosen == "" {
		state = f.newestState(facts)
	}
	switch next := cmp.Or(f.Chosen, state.path); {
	case f.StartsEmpty:
		f.Ready, f.Wish = true, Wish{}
		f.enter(Starting, facts.Now, "")
	case state.doubt != "":
		f.askAgain(facts.Now, "its newest state is not certain: "+f.doubtWords(have, state))
	case !have.DamageOf(next).IsZero():
		f.askAgain(facts.Now, damageWords(have, next))
	case f.UnusableWhy != "" && sameSnapshot(next, f.Unusable) && f.Missing:
		f.askAgain(facts.Now, strings.TrimSuffix(f.UnusableWhy, ".")+f.candidates(have, ""))
	case next != "" && sameSnapshot(next, f.Unusable):
		f.askAgain(facts.Now, f.UnusableWhy)
	default:
		if f.Chosen == "" {
			f.Snapshot, f.SnapshotAt, f.Final = state.path, state.at, f.isBehindFence(facts)
		}
		if state.at.After(f.StopsAt) && state.at.Before(facts.Now) && !f.StopsAt.IsZero() {
			f.StopsAt = state.at // it has worked for longer than its agent could report
		}
		f.Ready, f.Wish = true, Wish{}
		f.enter(Starting, facts.Now, "")
	}
}

// isBehindFence reports whether the lost cluster can commit nothing that the target's list lacks.
func (f *failover) isBehindFence(facts Facts) bool {
	sign := f.sign(facts.Target)
	return sign.Marked && sign.State != "" && f.Storage != flink.StorageCopy
}

// looksAtOtherTerm reports whether the list shows a term that the hub has lost, and prepares the request that deals with it. The job
// arrives above all such terms, and the target reads the traces of the last one that began.
func (f *failover) looksAtOtherTerm(have flink.Inventory, sign flink.LifeSign) bool {
	saved := retain.Newest(have.Stored)
	watched, below := cmp.Or(f.Watched, f.Term), cmp.Or(f.Watched, f.Arrival)
	next := f.Term
	for _, s := range have.Stored {
		_, hasSaved := saved[s.Term()]
		switch term := s.Term(); {
		case term > f.Arrival || term == f.Arrival && hasSaved:
			f.Arrival, f.LostTerms, f.Watched = term+lostTerms, true, 0
			return true
		case term < below && (hasSaved || f.LostTerms):
			next = max(next, term)
		}
	}
	_, hasSaved := saved[watched]
	began := f.Watched > 0 && (hasSaved || sign.Run > 0)
	settled := f.Ready || f.Chosen != "" || !f.Fences // later terms are this failover's own tries, or their traces are of no use
	if began || settled || next == watched {
		return false
	}
	f.Watched = next
	return true
}

// wishStands reports whether a person has named a snapshot, and no run has begun since.
func (f *failover) wishStands(have flink.Inventory, sign flink.LifeSign) bool {
	nextRun := place{term: f.Term, run: f.Wish.AfterRun + 1}
	for _, newest := range retain.Newest(have.Stored) {
		if !placeOf(newest).before(nextRun) {
			return false
		}
	}
	return f.Wish.From != "" && f.Chosen == "" && sign.Run < nextRun.run
}

// wishWasOnlyTried reports whether a person has named a snapshot, and the run that began with it has saved nothing.
func (f *failover) wishWasOnlyTried(facts Facts) bool {
	if f.Wish.From == "" || f.Chosen != "" {
		return false
	}
	state := f.newestState(facts)
	return state.isOrigin && state.doubt == "" && sameSnapshot(state.path, f.Wish.From)
}

// choiceWasCarriedOut reports whether the job has saved since it got a person's choice. A second start from it would lose that state.
func (f *failover) choiceWasCarriedOut(have flink.Inventory) bool {
	savedTerms := slices.Collect(maps.Keys(retain.Newest(have.Stored)))
	return f.ChoiceGivenIn > 0 && slices.ContainsFunc(savedTerms, func(term int32) bool { return term >= f.ChoiceGivenIn })
}

func (f *failover) newestState(facts Facts) found {
	if !facts.Stateful && !facts.KeepsHead {
		return found{}
	}
	have, sign := facts.Target.Inventory, f.sign(facts.Target)
	byTerm, watched := retain.Candidates(have.Stored), cmp.Or(f.Watched, f.Term)
	if last := slices.Max(append(slices.Collect(maps.Keys(byTerm)), 0)); last > watched {
		return onlyOne(byTerm[last]) // an earlier try of this failover has run
	}
	if f.Final {
		return found{path: f.Snapshot, at: f.SnapshotAt} // the first try has aborted the transactions of any later one
	}
	state := onlyOne(byTerm[watched])
	kept, isKept := f.keptBesideStatelessRun(facts, state)
	hasSavedSinceWish := f.Wish.IsRecorded && watched == f.Term && state.place.run > f.Wish.AfterRun
	triedChoice := facts.sourceHadRestart && f.Chosen != "" && sameSnapshot(sign.Origin, f.Chosen)
	triedEndedRestart := f.startedInVain(sign, facts.endedOrigin) && !isKept && !sameSnapshot(sign.Origin, state.path)
	switch savedNothing := state.place.run < sign.Run; {
	case f.mayHaveBeenUndeleted(sign):
		return f.doubtOfUndelete()
	case facts.ChangesStorage:
		state.doubt = "a change of spec.stateStorage was under way, so the new storage may have a newer one"
		return state
	case f.mayHaveNewerStateElsewhere(sign, state):
		return f.doubtOfElsewhere(sign)
	case f.Wish.From != "" && !hasSavedSinceWish && !sameSnapshot(sign.Origin, f.Wish.From):
		state.doubt = "it is not known whether the restart " + fromWords(f.Wish.From) + " was carried out"
		return state
	case savedNothing && (f.startedInVain(sign, facts.CalledOff) || triedEndedRestart):
		state.doubt = "its last run tried the restart " + fromWords(sign.Origin) + ", which has ended since"
		return state
	case savedNothing && isKept:
		return kept
	case savedNothing && triedChoice && state.path != "": // that run has not changed the job's state
	case savedNothing && sign.Origin != "": // it has given up what the run before it saved later
		state = f.originOf(sign, facts.Named, state.path == "")
		state.place, state.isOrigin = place{term: watched, run: sign.Run}, true
	case savedNothing && sign.State != "" && state.path != "":
		state.doubt = "its last run has saved nothing, and left no record of what it started from"
	case state.path == "" && len(byTerm[f.EarlierTerm]) > 0 && f.EarlierTerm > 0:
		state = onlyOne(byTerm[f.EarlierTerm])
	case state.path == "":
		return f.lastReported(have, facts.Named)
	}
	if reported, ok := f.placeOfReported(have); ok && state.doubt == "" && state.place.before(reported) {
		state.doubt = f.notStored()
	}
	return state
}

// keptBesideStatelessRun is the state that the job had before its last run, if that is of a stateless version. It returns false if
// it is not, or if the hub knows too little of the run before.
func (f *failover) keptBesideStatelessRun(facts Facts, newest found) (found, bool) {
	head, sign := facts.Head, f.sign(facts.Target)
	isKnown := head.Kind == flink.HeadKnown || head.Kind == flink.HeadMayBeOlder && f.HeadWasKnown
	isHeadOfTerm := isKnown && head.Term == cmp.Or(f.Watched, f.Term)
	isStateless := facts.OrderedStateless && flink.IsNothing(sign.Origin) && f.Wish.From == ""
	before := sign.Run - 1
	switch {
	case isHeadOfTerm && head.Forgone && head.Run == sign.Run:
		return found{path: head.Snapshot}, true
	case isStateless && newest.path != "" && newest.place.run == before:
		return newest, true
	case isStateless && newest.path == "" && sign.Run == 1 && !isHeadOfTerm: // the job arrived with that version
		return f.lastReported(facts.Target.Inventory, facts.Named), true
	}
	return found{path: head.Snapshot}, isStateless && isHeadOfTerm && head.Run >= before
}

// startedInVain reports whether the last run started from what no open intent names, and is not the job's state.
func (f *failover) startedInVain(sign flink.LifeSign, calledOff string) bool {
	return calledOff != "" && sameSnapshot(sign.Origin, calledOff) && !sameSnapshot(sign.Origin, cmp.Or(f.Snapshot, flink.FromNothing))
}

// onlyOne is the newest snapshot of a term, by its candidates.
func onlyOne(candidates []flink.Stored) (state found) {
	if len(candidates) > 0 {
		state = found{path: candidates[0].Path, at: candidates[0].At, place: placeOf(candidates[0])}
	}
	if len(candidates) > 1 {
		state.doubt = "the order of a checkpoint and a savepoint of its last run is not known"
	}
	return state
}

// originOf is what the last run started from. A program can write that record, so it counts only within the job's own directory, or
// if the hub has named it.
func (f *failover) originOf(sign flink.LifeSign, named []string, termSavedNothing bool) found {
	_, own := flink.AddressOf(sign.Origin).Below(flink.AddressOf(f.Below))
	isOrigin := func(path string) bool { return sameSnapshot(path, sign.Origin) }
	switch {
	case own, isOrigin(f.Snapshot), slices.ContainsFunc(named, isOrigin):
		return found{path: sign.Origin}
	case flink.IsNothing(sign.Origin) && f.Snapshot == "" && termSavedNothing:
		return found{}
	}
	return found{doubt: "its last run started " + fromWords(sign.Origin) + ", which no open request asks for"}
}

// lastReported is the state of a job whose term has left no trace: what the hub last heard of, or gave it.
func (f *failover) lastReported(have flink.Inventory, named []string) found {
	state := found{path: f.Snapshot, at: f.SnapshotAt}
	_, own := flink.AddressOf(f.Snapshot).Below(flink.AddressOf(f.Below))
	tooOldForList := have.More > 0 && termOf(f.Snapshot) < f.Term
	switch {
	case own && !f.isListed(have) && !tooOldForList:
		state.doubt = f.notStored()
	case f.Snapshot == "" && slices.ContainsFunc(named, flink.IsNothing):
		state.path = flink.FromNothing
	case f.Snapshot == "" && len(retain.Newest(have.Stored)) > 0:
		state.doubt = "its cluster reported none, but earlier terms have saved some"
	}
	return state
}

// placeOfReported is the place of the snapshot that the hub knows, unless the list has ordered it already or cannot have it.
func (f *failover) placeOfReported(have flink.Inventory) (p place, ok bool) {
	_, own := flink.AddressOf(f.Snapshot).Below(flink.AddressOf(f.Below))
	_, isCheckpoint := flink.CheckpointID(f.Snapshot)
	missingSavepoint := !f.isListed(have) && have.More == 0
	return placeOf(partOf(f.Snapshot)), own && (isCheckpoint || missingSavepoint)
}

// isListed reports whether the storage has the part that the known snapshot lies in.
func (f *failover) isListed(have flink.Inventory) bool {
	return slices.ContainsFunc(have.Stored, func(s flink.Stored) bool {
		_, inside := flink.AddressOf(f.Snapshot).Below(flink.AddressOf(f.Below).Join(s.Name))
		return inside
	})
}

func (f *failover) notStored() string {
	return "its storage does not have the job's newest snapshot " + f.Snapshot
}

// damageWords leave the way back to a person: the job would write again what it has committed since the older snapshot.
func damageWords(have flink.Inventory, snapshot string) string {
	d := have.DamageOf(snapshot)
	words := d.Sentence("the snapshot to start from") + ": " + d.File
	if have.Scrub.Whole == "" {
		return words + ". No other snapshot is known to be whole"
	}
	return words + ". The newest snapshot that is whole: " + have.Scrub.Whole
}

// doubtWords say why a state is not certain, and what a person can choose from.
func (f *failover) doubtWords(have flink.Inventory, state found) string {
	if state.isUnlisted {
		return state.doubt
	}
	return state.doubt + f.candidates(have, state.path)
}

// maxCandidates is how many snapshots a message names.
const maxCandidates = 4

// candidates is a sentence with the snapshots that a person can choose from; empty: there are none.
func (f *failover) candidates(have flink.Inventory, likeliest string) string {
	all := slices.DeleteFunc(slices.Clone(have.Stored), func(s flink.Stored) bool {
		aborted := f.Final && s.Term() == termOf(f.Snapshot) && placeOf(partOf(f.Snapshot)).before(placeOf(s))
		commitsNothing := len(retain.Newest([]flink.Stored{s})) == 0
		isUnusable := sameSnapshot(s.Path, f.Unusable) || !s.Damage.IsZero()
		return aborted || commitsNothing || isUnusable
	})
	slices.SortFunc(all, func(a, b flink.Stored) int { return placeOf(b).compare(placeOf(a)) })
	var paths []string
	mayBeMissing := sameSnapshot(likeliest, f.Snapshot) && !sameSnapshot(likeliest, have.Sign.NewestElsewhere)
	isSnapshot := likeliest != "" && !flink.IsNothing(likeliest)
	if isSnapshot && !mayBeMissing && have.DamageOf(likeliest).IsZero() {
		paths = append(paths, likeliest)
	}
	for _, s := range all {
		if len(paths) < maxCandidates && !slices.Contains(paths, s.Path) {
			paths = append(paths, s.Path)
		}
	}
	if len(paths) == 0 {
		return ""
	}
	return ". Candidates, the likeliest first: " + strings.Join(paths, ", ")
}

func sameSnapshot(a, b string) bool {
	return a == b || !flink.AddressOf(a).IsZero() && flink.AddressOf(a) == flink.AddressOf(b)
}

func fromWords(snapshot string) string {
	if flink.IsNothing(snapshot) {
		return "without state"
	}
	return "from " + snapshot
}

// partOf is a snapshot as a list would have it. Its term is 0 if its path does not tell.
func partOf(snapshot string) flink.Stored {
	_, name, _ := flink.PartOf(snapshot)
	return flink.Stored{Name: name, Path: snapshot}
}

func termOf(snapshot string) int32 { return partOf(snapshot).Term() }
