package flink

import (
	"fmt"
	"slices"
	"time"
)

// History says which state a job has, which of its versions worked, and what people have asked of it. The hub opens intents, the
// agent records what comes of them, and package history merges their copies. It is bounded, and has no specs. Its lists are
// replaced, never changed.
type History struct {
	Head     Head      `json:",omitzero"`
	Versions []Verdict `json:",omitempty"` // oldest first
	Intents  []Intent  `json:",omitempty"` // consents, then starts; of each the oldest first
}

// Equal reports whether two histories say the same. Either may be nil.
func (h *History) Equal(o *History) bool {
	if h == nil || o == nil {
		return h == o
	}
	return h.Head == o.Head && slices.Equal(h.Versions, o.Versions) && slices.Equal(h.Intents, o.Intents)
}

// HeadKind is what is known of a job's state.
type HeadKind string

// The kinds of head.
const (
	HeadNone       HeadKind = ""           // the job has not saved anything
	HeadEmptied    HeadKind = "Emptied"    // nor since a person gave up its state
	HeadKnown      HeadKind = "Known"      // it continues from its snapshot, or from a later one of the same run
	HeadMayBeOlder HeadKind = "MayBeOlder" // it may have saved more than is known
	HeadFinished   HeadKind = "Finished"   // it had state, and none is left
)

// Head is the state that a job continues from unless an intent names another.
type Head struct {
	Kind       HeadKind `json:",omitzero"`
	Snapshot   string   `json:",omitzero"`
	Generation int32    `json:",omitzero"` // of the version that ran with it last; 0: not known
	// Term, Run and Number order the heads of a job. Number counts within the run.
	Term, Run int32 `json:",omitzero"`
	Number    int64 `json:",omitzero"`
	// Forgone is set if a stateless version has started without it, and has neither saved nor settled since.
	Forgone bool `json:",omitzero"`
}

// VerdictKind is what came of a version.
type VerdictKind string

// The kinds of verdict.
const (
	VersionRan     VerdictKind = "Ran"
	VersionRefused VerdictKind = "Refused"
	VersionSettled VerdictKind = "Settled"
)

// Verdict is what came of one version: a generation, with the image that a restart gave it and the agent's overrides.
type Verdict struct {
	Generation     int32
	Restart, Tuned int32 `json:",omitzero"`
	Kind           VerdictKind
	Term, Run      int32 `json:",omitzero"` // that showed it: a later run can show something else
}

// IntentID names an intent by the counters of the order that opened it, so hub and agent derive the same from a released order.
// A consent has no Restart. A start has a Generation only if a consent has opened it anew.
type IntentID struct {
	Restart, Generation int32 `json:",omitzero"`
}

// IsZero reports whether it names no intent.
func (id IntentID) IsZero() bool { return id == IntentID{} }

// String is the name that people see.
func (id IntentID) String() string {
	switch {
	case id.Restart == 0:
		return fmt.Sprintf("consent-%d", id.Generation)
	case id.Generation == 0:
		return fmt.Sprintf("restart-%d", id.Restart)
	}
	return fmt.Sprintf("restart-%d.%d", id.Restart, id.Generation)
}

// IntentKind is what an intent asks for.
type IntentKind string

// The kinds of intent. All but IntentAllow are starts: they ask for a new run.
const (
	IntentStartFrom    IntentKind = "StartFrom"
	IntentStartEmpty   IntentKind = "StartEmpty"
	IntentStartUnsaved IntentKind = "StartUnsaved" // from the newest checkpoint, without a savepoint
	IntentSeek         IntentKind = "Seek"         // from the job's own state, with other positions in Kafka
	IntentAllow        IntentKind = "Allow"
	// IntentStateNotKnown is an arrival that no run starts from: a person has to name the state. From is the last one seen. An
	// arrival of any kind can become one, so this name sorts after theirs.
	IntentStateNotKnown IntentKind = "StateNotKnown"
)

// IntentOrigin is what has opened an intent.
type IntentOrigin string

// The origins of intents.
const (
	IntentByPerson   IntentOrigin = "Person"
	IntentByMove     IntentOrigin = "Move" // or a failover
	IntentByUndelete IntentOrigin = "Undelete"
	// IntentByUndeleteInDoubt has warned that its snapshot may not be the newest, or not be there.
	IntentByUndeleteInDoubt IntentOrigin = "UndeleteInDoubt"
	// IntentByRecover gives a cluster a job that a restored hub knows only from its backup.
	IntentByRecover IntentOrigin = "Recover"
)

// IntentOutcome is what came of an intent. A closed intent never opens again.
type IntentOutcome string

// The outcomes. If two copies differ, the later one in this list counts: a withdrawal can come too late.
const (
	IntentOpen      IntentOutcome = ""
	IntentOvertaken IntentOutcome = "Overtaken" // by a later command
	IntentNotKnown  IntentOutcome = "NotKnown"  // it may have been carried out: no record tells
	IntentWithdrawn IntentOutcome = "Withdrawn"
	IntentLeftOpen  IntentOutcome = "LeftOpen" // an earlier release has refused it, and would have carried it out later
	IntentRefused   IntentOutcome = "Refused"
	IntentDone      IntentOutcome = "Done"
	IntentTakenBack IntentOutcome = "TakenBack" // its run was given up before it had saved, so the job has its own state again
)

// Intent is a request that counts once. People know it as a request.
type Intent struct {
	ID   IntentID
	Kind IntentKind
	From string `json:",omitzero"` // of a start: a snapshot, or FromNothing; empty: the job's own state
	// Term is set for an arrival: the start that brings the job's state to a cluster. No refusal ends it, since the job has no
	// other state there.
	Term int32 `json:",omitzero"`
	// Change is what a consent allows. Of a refused start it has the id with which a consent opens that start anew.
	Change StateChange `json:",omitzero"`
	For    string      `json:",omitzero"` // the launcher's id of that change
	SQL    string      `json:",omitzero"` // digest of the statements that keep a consent to a replay without spec.stateChange
	Seek   Seek        `json:",omitzero"`

	By       IntentOrigin `json:",omitzero"`
	Who      string       `json:",omitzero"` // only the hub has it; empty: not known
	At       time.Time    `json:",omitzero"`
	AfterRun int32        `json:",omitzero"` // the last run that was reported then

	Outcome  IntentOutcome `json:",omitzero"`
	ClosedAt time.Time     `json:",omitzero"` // zero: not known
}

// IsOpen reports whether there is an intent, and it can still act.
func (i Intent) IsOpen() bool { return !i.ID.IsZero() && i.Outcome == IntentOpen }

// HasEnded reports whether an intent is closed, and is not known to have acted.
func (i Intent) HasEnded() bool { return i.Outcome != IntentOpen && i.Outcome != IntentDone }

// IsConsent reports whether an intent allows a change.
func (i Intent) IsConsent() bool { return i.ID.Restart == 0 }

// IsArrival reports whether a start brings the job's state to a cluster.
func (i Intent) IsArrival() bool { return i.Term > 0 }

// IsRestart reports whether a person has asked for a start in place of the usual one.
func (i Intent) IsRestart() bool { return !i.IsConsent() && !i.IsArrival() }
