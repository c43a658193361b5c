package flink

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// Explanation is why a job is in its situation and what helps, as data. Our own words and those of others stay apart in it.
type Explanation struct {
	Why      string   `json:",omitzero"` // our own words, for the job's owner; empty: the situation says all
	Quote    Quote    `json:",omitzero"`
	Remedies []Remedy `json:",omitzero"` // that the agent advises, the usual choice first
	Detail   string   `json:",omitzero"` // Status.Message without its advice; empty: it has none

	Failures     int32     `json:",omitzero"` // in a row; 0: the job does not fail
	FailingSince time.Time `json:",omitzero"`
	AfterEdit    bool      `json:",omitzero"` // what fails, or what the job returns from, is an edit that has not settled
	RetryAt      time.Time `json:",omitzero"` // when the agent tries again by itself

	OlderSnapshot, OlderFlink string `json:",omitzero"` // see OldState
	// LacksOwnSnapshot is set if the job cannot start since its own snapshot is missing or unreadable, and not one that a restart names.
	LacksOwnSnapshot bool `json:",omitzero"`
}

// Equal reports whether two explanations say the same. Either may be nil.
func (e *Explanation) Equal(o *Explanation) bool {
	if e == nil || o == nil {
		return e == o
	}
	sameWords := e.Why == o.Why && e.Quote == o.Quote && e.Detail == o.Detail
	sameFailures := e.Failures == o.Failures && e.FailingSince.Equal(o.FailingSince) && e.AfterEdit == o.AfterEdit
	sameOldState := e.OlderSnapshot == o.OlderSnapshot && e.OlderFlink == o.OlderFlink && e.LacksOwnSnapshot == o.LacksOwnSnapshot
	sameWayOut := e.RetryAt.Equal(o.RetryAt) && slices.Equal(e.Remedies, o.Remedies)
	return sameWords && sameFailures && sameOldState && sameWayOut
}

// Explained is the explanation of a status, with its Detail, from an agent of any release.
func (s Status) Explained() Explanation {
	if s.Explanation == nil {
		return readSentence(s)
	}
	e := *s.Explanation
	e.Detail = cmp.Or(e.Detail, s.Message)
	return e
}

// Quote is what a program, Flink or Kubernetes said of a failure. It is shown apart from our own words, and decides nothing.
type Quote struct {
	ID        string `json:",omitzero"` // the kind of failure, a row of flink/failure; empty: not known
	Exception string `json:",omitzero"` // the innermost class; empty: it is no exception
	Text      string `json:",omitzero"`
	Task      string `json:",omitzero"` // that failed; empty: not known
	Withheld  bool   `json:",omitzero"` // the cluster's owner keeps Text and Task in the cluster
}

// String is the quote in one text.
func (q Quote) String() string {
	parts := []string{"", q.Exception, q.Text}
	if q.Task != "" {
		parts[0] = "in " + q.Task
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ": ")
}

// Remedy is one thing that a person can do about a job. Package report has its command and who may run it.
type Remedy struct {
	Kind RemedyKind
	// Target is the snapshot of RemedyRestartFromSnapshot and RemedyRestartFromDeleted, the secret of RemedySetSecret,
	// RemedyNewValue and RemedySealAgain, the cluster of RemedySkipCluster, or the job of RemedyDiscard.
	Target string      `json:",omitzero"`
	Change StateChange `json:",omitzero"` // of AllowChange
}

// RemedyKind names a remedy in the API. A name never changes.
type RemedyKind string

// The remedies that an agent can advise.
const (
	RemedyEdit                RemedyKind = "edit"
	RemedyRestart             RemedyKind = "restart"
	RemedyRestartUnsaved      RemedyKind = "restart-no-savepoint"
	RemedyRestartFromSnapshot RemedyKind = "restart-from-snapshot"
	RemedyRestartFromPath     RemedyKind = "restart-from-path"
	RemedyRestartEmpty        RemedyKind = "restart-empty"
	RemedyDeleteUnsaved       RemedyKind = "delete-no-savepoint"
	RemedySkipRecord          RemedyKind = "skip-record" // its target is the record's place, see Seek
	RemedySkipFailing         RemedyKind = "skip-failing"
)

// The remedies that only the hub advises.
const (
	RemedyRollBack     RemedyKind = "rollback"
	RemedyRollBackTo   RemedyKind = "rollback-to"
	RemedyAllowChange  RemedyKind = "allow-change"
	RemedyReplay       RemedyKind = "replay"
	RemedyAcknowledge  RemedyKind = "acknowledge"
	RemedyResume       RemedyKind = "resume"
	RemedyMove         RemedyKind = "move"
	RemedyCancelMove   RemedyKind = "cancel-move"
	RemedyDelete       RemedyKind = "delete"
	RemedyPlanFailover RemedyKind = "plan-failover"
	RemedyFailOver     RemedyKind = "failover"
	RemedyAccept       RemedyKind = "accept"
	RemedyDiscard      RemedyKind = "discard"
	RemedySkipCluster  RemedyKind = "skip-cluster"
	RemedyListUnclear  RemedyKind = "list-unclear"
	RemedyInvite       RemedyKind = "invite"
	RemedyReplaceAgent RemedyKind = "replace-agent"

	RemedyRestartFromDeleted RemedyKind = "restart-from-deleted"
	RemedySetSecret          RemedyKind = "set-secret"
	RemedyNewValue           RemedyKind = "new-value"
	RemedySealAgain          RemedyKind = "seal-again"
)

// Remedies are those of some kinds that need no target.
func Remedies(kinds ...RemedyKind) []Remedy {
	all := make([]Remedy, len(kinds))
	for i, kind := range kinds {
		all[i].Kind = kind
	}
	return all
}

// ShellWord is a text as one word of a command line.
func ShellWord(s string) string {
	needsQuotes := func(r rune) bool {
		return !strings.ContainsRune("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./:=@%+,", r)
	}
	if s != "" && !strings.ContainsFunc(s, needsQuotes) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}
