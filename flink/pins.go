package flink

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"time"
)

// Reserved annotations by which the hub tells an agent which snapshots must stay. They are no fields of the order because of
// older agents: those refuse an unknown field, but spare every path that an order contains.
const (
	// PinnedAnnotation lists the parts of the job's state storage that other jobs start from, each as /UID/NAME/.
	PinnedAnnotation = "waterwheel.dev/pinned-snapshots"
	// OldStateAnnotation holds the OldState that the job brought from another cluster, as JSON.
	OldStateAnnotation = "waterwheel.dev/older-flink-state"
)

var partPath = regexp.MustCompile(`^.*/([^/]+)/(savepoints/[^/]+|t\d+/r\d+)(?:/|$)`)

// PartOf is the job and the part of its state storage that a snapshot lies in, judging by its path.
func PartOf(path string) (uid, name string, ok bool) {
	m := partPath.FindStringSubmatch(NormalizePath(path))
	if m == nil || !IsStoredName(m[2]) {
		return "", "", false
	}
	return m[1], m[2], true
}

// OldState is the last snapshot that an earlier major version of Flink wrote, before the job was given to a later one.
type OldState struct {
	Version string // of Flink
	Path    string
	At      time.Time // when the job was given to the later one
	Later   LaterRun  `json:",omitzero"` // zero: the job has left no cluster with a run of a later Flink
}

// LaterRun is the last run of a later Flink before a job left a cluster. The next cluster has no record of it.
type LaterRun struct {
	Version   string
	Term, Run int32
}

// LaterFlinkThatWrote is the version of the later Flink if one of its runs wrote a snapshot; otherwise empty. Those are all runs
// after the one that wrote Path, up to Later.
func (s *OldState) LaterFlinkThatWrote(snapshot string) string {
	if s == nil {
		return ""
	}
	writer, last := placeOfWriter(snapshot), []int32{s.Later.Term, s.Later.Run}
	isBetween := slices.Compare(placeOfWriter(s.Path), writer) < 0 && slices.Compare(writer, last) < 0
	if isBetween || slices.Equal(writer, last) {
		return s.Later.Version
	}
	return ""
}

// placeOfWriter is the term and the number of the run that wrote a snapshot; zeros: its path does not tell.
func placeOfWriter(snapshot string) []int32 {
	_, part, _ := PartOf(snapshot)
	writer := Stored{Name: part}.Writer("")
	return []int32{writer.Term, writer.Run}
}

// Condition tells users of a job how to return to the snapshot. Released hubs read the message up to "To return to it", so
// that part must stay.
func (s OldState) Condition(job string) Condition {
	return Condition{
		Type: ConditionMajorUpgrade, Status: True, Reason: "StateOfOlderFlink", LastTransitionTime: s.At,
		Message: fmt.Sprintf("The last snapshot of Flink %s is %s. To return to it, set flinkVersion to %q and run `waterwheel restart %s --from %s`",
			s.Version, s.Path, s.Version, job, s.Path),
	}
}

// OldState is the snapshot that the condition MajorUpgrade is about; nil: there is none.
func (s Status) OldState() *OldState {
	c := s.Condition(ConditionMajorUpgrade)
	if e := s.Explanation; e != nil && e.OlderSnapshot != "" {
		return &OldState{Version: e.OlderFlink, Path: e.OlderSnapshot, At: c.LastTransitionTime}
	}
	return oldStateInSentence(c)
}

// OldState is the snapshot that OldStateAnnotation names; nil: there is none.
func (o Order) OldState() *OldState {
	var s OldState
	if err := json.Unmarshal([]byte(o.Annotations[OldStateAnnotation]), &s); err != nil {
		return nil
	}
	return &s
}
