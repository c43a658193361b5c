package controller

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// status is that of an object.
type status struct {
	ObservedGeneration int64              `json:"observedGeneration"`
	Conditions         []metav1.Condition `json:"conditions,omitempty"`
	Message            string             `json:"message,omitempty"`

	Applied string `json:"applied,omitempty"` // the fingerprint of the object that the hub took last; see also waitsFor
	UID     string `json:"uid,omitempty"`     // of its job, as are those below
	State   string `json:"state,omitempty"`
	Cluster string `json:"cluster,omitempty"`
	Image   string `json:"image,omitempty"`
}

// The conditions that kstatus reads, and three warnings.
const (
	ready       = "Ready"
	reconciling = "Reconciling"
	stalled     = "Stalled"
	drifted     = "Drifted"    // the hub has another spec
	unquoted    = "Unquoted"   // the job was applied with values that Kubernetes may have changed
	hubWarning  = "HubWarning" // for example, the token expires soon
)

// health is how far an object is carried out.
type health int

const (
	underWay health = iota
	done
	stuck
	notKnown
)

type verdict struct {
	health          health
	reason, message string
}

// outcome is what one look at an object and its job has found.
type outcome struct {
	job     *flinkv1.Job // nil: the object has none, or that is not known
	applied string       // empty: as before
	trouble verdict      // with the object itself; zero: none
	drift   *string      // how the job differs; empty: it does not; nil: not known
	warning string       // of the hub's last answer
}

// verdictOn a job is done also for one that is suspended as asked, or has finished.
func verdictOn(job *flinkv1.Job) verdict {
	st := job.GetStatus()
	s := st.GetSummary()
	v := verdict{reason: cmp.Or(s.GetReason(), st.GetState(), "Pending"), message: s.GetMessage()}
	switch {
	case s.GetUpToDate() && st.GetFreshness() == "live":
		v.health, v.reason = done, st.GetState()
	case s.GetStuck() || s.GetSeverity() == "critical":
		v.health = stuck
	case st.GetFreshness() != "live" || st.GetState() == "Unknown":
		v.health = notKnown
	}
	return v
}

// statusAfter is the status that an object gets.
func statusAfter(o object, found outcome) status {
	v, st := found.trouble, found.job.GetStatus()
	if v == (verdict{}) {
		v = verdictOn(found.job)
	}
	next := status{
		ObservedGeneration: o.Generation, Message: v.message, Applied: cmp.Or(found.applied, o.Status.Applied),
		UID: found.job.GetMetadata().GetUid(), State: st.GetState(), Cluster: st.GetCluster(), Image: st.GetFlink().GetImage(),
	}
	holds := func(typ string, is bool) metav1.Condition {
		if is {
			return metav1.Condition{Type: typ, Status: metav1.ConditionTrue, Reason: v.reason, Message: v.message}
		}
		return metav1.Condition{Type: typ, Status: metav1.ConditionFalse, Reason: v.reason}
	}
	all := []metav1.Condition{holds(ready, v.health == done), holds(reconciling, v.health == underWay || v.health == notKnown), holds(stalled, v.health == stuck)}
	if all[0].Message = v.message; v.health == notKnown {
		all[0].Status = metav1.ConditionUnknown
	}
	all = append(all, driftCondition(found.drift))
	if warning := unquotedWarning(o, next.Applied); warning != "" {
		all = append(all, metav1.Condition{Type: unquoted, Status: metav1.ConditionTrue, Reason: "AppliedWithoutQuotes", Message: warning})
		next.Message += ". Warning: " + warning // kubectl get and Argo CD show only this
	}
	if found.warning != "" {
		all = append(all, metav1.Condition{Type: hubWarning, Status: metav1.ConditionTrue, Reason: "HubWarns", Message: found.warning})
		next.Message += ". Warning: " + found.warning
	}
	for _, c := range st.GetConditions() {
		if !slices.Contains([]string{ready, reconciling, stalled}, c.GetType()) {
			all = append(all, metav1.Condition{Type: c.GetType(), Status: metav1.ConditionStatus(c.GetStatus()), Reason: c.GetReason(), Message: c.GetMessage()})
		}
	}
	for _, c := range all {
		if was := meta.FindStatusCondition(o.Status.Conditions, c.Type); was != nil {
			next.Conditions = append(next.Conditions, *was) // it has the time of the last transition
		}
		c.ObservedGeneration = o.Generation
		meta.SetStatusCondition(&next.Conditions, c)
	}
	return next
}

// unquotedWarning is for an object that is applied although it has a number or boolean in a field for text; empty: it is not.
func unquotedWarning(o object, applied string) string {
	faults := unquotedIn(o.Spec)
	if len(faults) == 0 || applied != o.fingerprint() {
		return ""
	}
	return "The job may have other values than you wrote: " + unquotedWords(faults)
}

func driftCondition(drift *string) metav1.Condition {
	switch {
	case drift == nil:
		return metav1.Condition{Type: drifted, Status: metav1.ConditionUnknown, Reason: "NotCompared"}
	case *drift == "":
		return metav1.Condition{Type: drifted, Status: metav1.ConditionFalse, Reason: "SameSpec"}
	}
	return metav1.Condition{Type: drifted, Status: metav1.ConditionTrue, Reason: "ChangedAtHub", Message: *drift}
}
