package command

import "github.com/waterwheel-io/waterwheel/hub/store"

// Verb is a kind of command.
type Verb int

// The verbs.
const (
	Edit       Verb = iota // also suspend, resume, roll back and allow a change
	Renew                  // the edit that follows a new value of a secret
	Restart                // by a person
	Move                   // by a person
	FailOver               // of its cluster
	CancelMove             // also of a failover
	Delete                 // also with another policy
	Request                // about snapshots, decisions, or a check of an edit or of another cluster
	Upkeep                 // what the hub does by itself: a step of a rollout or drain, or a replacement
)

// Action is what a command comes to.
type Action string

// The actions.
const (
	Refused          Action = ""
	Accepted         Action = "yes"
	BecomesFailover  Action = "as a failover"
	CorrectsFailover Action = "corrects it"
)

const no, yes, asFailover, corrects = Refused, Accepted, BecomesFailover, CorrectsFailover

// A failover has no source to go back to, so a person can change its spec, its snapshot and its target while it waits.
var table = map[Stage][Upkeep + 1]Action{
	//              Edit, Renew, Restart, Move, FailOver, CancelMove, Delete, Request, Upkeep
	Steady:        {yes, yes, yes, yes, yes, no, yes, yes, yes},
	TakenOver:     {yes, yes, asFailover, yes, yes, no, yes, yes, yes},
	HolderRemoved: {yes, yes, no, asFailover, yes, no, yes, yes, yes},
	Moving:        {no, no, no, no, yes, yes, no, no, no},
	Stranded:      {no, no, no, asFailover, yes, yes, yes, no, no},
	AwaitsTarget:  {corrects, corrects, corrects, corrects, corrects, yes, yes, no, no},
	Deleting:      {no, no, no, no, no, no, yes, no, no},
	AwaitsRestore: {},
	Unclear:       {},
}

// Admit is what a stage makes of a command. Decide can still refuse it for its arguments.
func Admit(s Stage, v Verb) Action { return table[s][v] }

// Takes reports whether the stage of a job admits a command.
func Takes(r Clusters, j store.Job, v Verb) bool {
	return Admit(StageOf(r, j, store.StatusRow{}), v) != Refused
}
