package failure

import (
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Where is the place in a run's life in which a failure was read.
type Where string

// The places.
const (
	AtStart   Where = "start"   // preflight or hand-in of the program
	AtRestore Where = "restore" // the job ended before all its tasks ran once
	AtRunning Where = "running" // after that
	AtTrigger Where = "trigger" // a savepoint or a stop
	InLog     Where = "log"     // the log of a process that ended
)

// Kind is what a failure means for the next try.
type Kind string

// The kinds.
const (
	Unknown   Kind = ""          // not in the table
	Transient Kind = "Transient" // the same again may work
	Permanent Kind = "Permanent" // only another spec, jar, snapshot or place helps
)

// Verdict is what the table says about a failure.
type Verdict struct {
	ID       string // row, stable; empty when unknown
	Kind     Kind
	Sentence string // what it means and what helps, for people; empty when unknown
}

// OfStorage reports whether the state storage, or another service that the job uses, is to blame, and not what lies in it:
// that can pass, whatever it says.
func (v Verdict) OfStorage() bool {
	return strings.HasPrefix(v.ID, "storage-") || strings.HasPrefix(v.ID, "service-")
}

// OfSnapshot reports whether the snapshot to start from cannot be read, while another one may be.
func (v Verdict) OfSnapshot() bool {
	return v.ID == "snapshot-missing" || v.ID == "snapshot-corrupt" || v.ID == "state-file-missing"
}

// OfOtherVersion reports whether the snapshot to start from is whole, and a program or a Flink that is not this one has written it.
func (v Verdict) OfOtherVersion() bool {
	return slices.Contains([]string{"state-mismatch", "state-type", "snapshot-version", "max-parallelism"}, v.ID)
}

// OfMachine reports whether the machine lacks something, which the failure itself says in passing.
func (v Verdict) OfMachine() bool {
	return v.ID == "storage-full" || v.ID == "rest-port-taken" || v.OfEviction()
}

// Away reports whether something did not answer that the job needs, its state storage or another address: that can pass,
// however long it takes.
func (v Verdict) Away() bool {
	return v.Kind == Transient && (v.OfStorage() || v.ID == "connection-refused" || v.ID == uploadMissing)
}

// UploadMissing follows the name of an uploaded jar in the error of a run that did not get it.
const UploadMissing = "is not in the job's state storage, and the hub has not sent it"

const uploadMissing = "upload-missing"

// Outside reports whether the cause lies outside the job and its spec, so that it can end without a change of the job.
func (v Verdict) Outside() bool {
	return v.Away() || v.OfStorage() && !v.OfPlugin()
}

// Or is v, or kind when the table did not know.
func (v Verdict) Or(kind Kind) Kind {
	if v.Kind == Unknown {
		return kind
	}
	return v.Kind
}

// Row is one known failure. It matches a chain of which any link has one of
// the Classes (none: any class) and one of the Texts in its message (none: any text).
type Row struct {
	ID       string
	Where    []Where // none: anywhere
	Classes  []string
	Texts    []string
	With     []string // none: nothing more; else another link has to have one of these classes
	By       string   // who failed, see flink.Cause; empty: anybody
	Kind     Kind
	Sentence string
	Tells    bool // its link says more to people than the innermost one

	begins bool // the message must begin with one of the Texts
}

// Telling is the link of a chain that says most to people: the innermost one, unless the row that the chain matches says
// of itself that its own link does.
func Telling(chain []Link, where Where) flink.Cause {
	if last := len(chain) - 1; last >= 0 && misfitRow.matchesMessage(chain[last].Message) {
		return Innermost(chain[last:]) // neither main() nor a statement is to blame
	}
	namesPlace := func(l Link) bool { return l.Class == ofStatement || l.Class == ofPython || l.Class == seekRefused }
	if i := slices.IndexFunc(chain, namesPlace); i >= 0 && !lacksPlugin(chain, where) {
		return flink.Cause{Message: chain[i].Message, By: chain[i].By, Top: chain[len(chain)-1].Class}
	}
	for _, r := range rows {
		i := r.find(chain, where)
		if i < 0 {
			continue
		}
		if r.Tells {
			return flink.Cause{Class: chain[i].Class, Message: chain[i].Message, By: chain[i].By}
		}
		break
	}
	return Innermost(chain)
}

// Classify finds the first row that matches a chain read at a place. A network error anywhere in the chain wins over a
// permanent row, except that of a missing topic: there the broker has answered.
func Classify(chain []Link, where Where) Verdict {
	var r Row
	if i := slices.IndexFunc(rows, func(r Row) bool { return r.find(chain, where) >= 0 }); i >= 0 {
		r = rows[i]
	}
	if n, _ := network(chain); n.ID != "" && r.Kind != Transient && r.ID != noTopic {
		r = n
	}
	return Verdict{ID: r.ID, Kind: r.Kind, Sentence: r.Sentence}
}

// ClassifyCause is Classify for what an observation keeps of a chain.
func ClassifyCause(c *flink.Cause, where Where) Verdict {
	if c == nil {
		return Verdict{}
	}
	chain := []Link{{Class: c.Class, Message: c.Message, By: c.By}}
	if c.Message == "" && newerDriverRow.matchesMessage(c.Outer) {
		chain[0].Message = c.Outer // only the outer message tells this fault from others
	}
	if c.Top != "" {
		chain = slices.Insert(chain, 0, Link{Class: c.Top, By: c.By})
	}
	if c.Network != "" {
		chain = append(chain, parseLink(c.Network))
	}
	return Classify(chain, where)
}

// Rows returns a copy of the table, in the order in which it is searched.
func Rows() []Row { return slices.Concat(rows, networkRows) }

// find is the first link of a chain that the row matches, -1 when there is none.
func (r Row) find(chain []Link, where Where) int {
	if len(r.Where) > 0 && !slices.Contains(r.Where, where) {
		return -1
	}
	if len(r.With) > 0 && !slices.ContainsFunc(chain, func(l Link) bool { return matchesClass(r.With, l.Class) }) {
		return -1
	}
	return slices.IndexFunc(chain, func(l Link) bool {
		return (r.By == "" || r.By == l.By) && matchesClass(r.Classes, l.Class) && r.matchesMessage(l.Message)
	})
}

// matchesClass compares the ends of class names, so that a shaded class matches too.
func matchesClass(names []string, class string) bool {
	if len(names) == 0 {
		return true
	}
	return slices.ContainsFunc(names, func(n string) bool {
		head, ok := strings.CutSuffix(class, n)
		return ok && (head == "" || strings.HasSuffix(head, ".") || strings.HasSuffix(head, "$"))
	})
}

func (r Row) matchesMessage(message string) bool {
	if r.begins {
		return slices.ContainsFunc(r.Texts, func(t string) bool { return strings.HasPrefix(message, t) })
	}
	return matchesText(r.Texts, message)
}

func matchesText(texts []string, message string) bool {
	return len(texts) == 0 || slices.ContainsFunc(texts, func(t string) bool { return strings.Contains(message, t) })
}
