package flink

import "time"

// Eviction is what is seen of the pods of a run that Kubernetes has told to leave, and whose processes still live.
type Eviction struct {
	Node         string    // of the pod that was told first
	Since        time.Time // when it was told, by the clock of Kubernetes
	Deadline     time.Time // when the first of the pods is killed, by the same clock
	Replacements bool      // Kubernetes is starting other pods for the run, or trying to
	QuotaFull    bool      // it cannot create them while the evicted pods count against a quota
	Obstacle     string    // why a replacement does not start, in Kubernetes' words; empty: nothing but a full quota is known
	Refused      bool      // with Obstacle: the API server does not admit the pod

	MayFollowSilence bool // a taint deleted a pod while its node was silent, or before this agent could see that
}

// Departure is the agent's order to the evicted pods of a run. Without one they wait a while for it, and then leave as with
// DepartWhenReplaced. The launcher has the same words.
type Departure string

// The departures. With each of them, pods take a checkpoint and leave shortly before their grace ends.
const (
	DepartStay         Departure = "stay"          // work on, without replacements: another run takes over
	DepartWhenReplaced Departure = "when-replaced" // take a checkpoint and leave, once their replacements are ready
	DepartNow          Departure = "now"           // the same, without waiting
	DepartEnded        Departure = "ended"         // leave without a checkpoint: the run is being ended
)

// PriorityAnnotation has the job's spec.priority, which the spec of an order lacks.
const PriorityAnnotation = "waterwheel.dev/priority"

// Priority says which jobs of a node take their turn first: those with the highest.
func (o Order) Priority() int32 { return countOf(o.Annotations[PriorityAnnotation]) }

// Turn is where a job stands among those that have to leave the same node.
type Turn struct {
	Waiting   int // others that go first, and do not hold their room yet
	Replacing int // others whose next run is coming up
}
