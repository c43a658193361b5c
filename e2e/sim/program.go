package sim

import (
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// The entry classes that the fake Flink knows. Any other behaves like Works.
const (
	Works            = "com.example.Main"
	Prints           = "com.example.Prints"           // works, and has a sink without transactions
	KeepsFileOpen    = "com.example.KeepsFileOpen"    // works, and has a file sink with Flink's default rolling
	WritesToLake     = "com.example.WritesToLake"     // works, and has a sink that commits in its own way
	Throws           = "com.example.Throws"           // in main()
	DropsState       = "com.example.DropsState"       // lacks an operator, which a check finds
	ChangesType      = "com.example.ChangesType"      // passes the check and cannot restore; without state it is Crashes
	Crashes          = "com.example.Crashes"          // before each first checkpoint
	CrashesLate      = "com.example.CrashesLate"      // after each first checkpoint
	CrashesWithState = "com.example.CrashesWithState" // the same, and Works cannot restore its checkpoints
	OtherMeaning     = "com.example.OtherMeaning"     // works, and is not proven to fit the state of other programs
	CrashesInMeaning = "com.example.CrashesInMeaning" // has that meaning, and fails as CrashesLate does
	ReadsParallelism = "com.example.ReadsParallelism" // works, and hands its parallelism to a function
	CrashesWhenWide  = "com.example.CrashesWhenWide"  // fails as CrashesLate does at a parallelism above 3
)

// The images that the fake Flink knows. With any other, programs do what their class says.
const (
	ImageThatThrows  = "flink:throws"  // all programs behave like Throws
	ImageThatCrashes = "flink:crashes" // like CrashesLate
)

// meaning is what the state of a program means. SQL has another meaning if it has MAX.
func meaning(s flink.Spec) string {
	if s.Jar.EntryClass == OtherMeaning || s.Jar.EntryClass == CrashesInMeaning {
		return OtherMeaning
	}
	if strings.Contains(s.SQL, "MAX(") {
		return OtherMeaning
	}
	return ""
}

// unproven is the change of meaning between a snapshot and a program; zero: there is none.
func unproven(s flink.Spec, f File) flink.RefusedChange {
	if f.CompletedAt.IsZero() || f.Meaning == meaning(s) {
		return flink.RefusedChange{}
	}
	change := flink.RefusedChange{ID: flink.ChangeID(f.Meaning, meaning(s)), Empty: true, Keep: true, Operators: "source; count"}
	if s.SQL != "" {
		change.Replay, change.ReplayNotes = true, replayNotes
	}
	return change
}

// NeedsConsent reports whether a program takes the state of a snapshot only after a person has allowed that change.
func NeedsConsent(s flink.Spec, f File) bool {
	change := unproven(s, f)
	return change.ID != "" && change.ID != s.StateChange.ID
}

const unprovenReason = "count, whose filter differs"

// verdictOn is what the launcher says of a program whose change is not proven. accepted is the way that the spec allows.
func verdictOn(s flink.Spec, accepted string) *flink.StateVerdict {
	changed := flink.PartVerdict{Name: "count", Outcome: flink.OutcomeRefused, Changes: []string{"its filter differs"}}
	kept := flink.PartVerdict{Name: "source", Outcome: flink.OutcomeKeepsState}
	v := &flink.StateVerdict{}
	if s.SQL != "" {
		changed.Name = "sums"
		changed.Lines = []int32{9}
		changed.Changes = []string{`the list of aggregates gets "MAX(cents)"`}
		changed.Effects = []string{"the saved state of the aggregation does not fit the new query"}
		changed.Ways = []flink.WayVerdict{{State: flink.StateReplay, Effect: "a replay is exact"}}
		kept = flink.PartVerdict{Name: "mirror", Lines: []int32{8}, Outcome: flink.OutcomeKeepsState, Results: flink.ResultsAsIfAlways}
		v.ReplayNotes = []string{"It is exact", replayNotes}
	}
	changed.Ways = append(changed.Ways,
		flink.WayVerdict{State: flink.StateEmpty, Effect: "you can let it start empty"},
		flink.WayVerdict{State: flink.StateKeep, Effect: "you can keep its state anyway, and results can be wrong"})
	if accepted != "" {
		outcomes := map[string]flink.StateOutcome{
			flink.StateReplay: flink.OutcomeReplays, flink.StateEmpty: flink.OutcomeLosesState, flink.StateKeep: flink.OutcomeNotKnown,
		}
		changed.Outcome = outcomes[accepted]
		changed.Ways = nil
	}
	v.Parts = []flink.PartVerdict{kept, changed}
	return v.WithTexts(strings.Clone)
}

// operators is how many operators of a program have state.
func operators(s flink.Spec) int {
	switch s.Jar.EntryClass {
	case DropsState:
		return 0
	case CrashesWithState:
		return 2
	}
	return 1
}

// runMain is what main() answers.
func runMain(s flink.Spec) error {
	if s.Jar.EntryClass != Throws && s.Base.Image != ImageThatThrows {
		return nil
	}
	return &flink.Refusal{Kind: flink.RefusedProgram, Cause: flink.Cause{Class: "java.lang.IllegalArgumentException", Message: "wrong option"}}
}

// RestoreError is why a program cannot start from a snapshot; nil: it can.
func RestoreError(s flink.Spec, f File) *flink.Cause {
	switch {
	case f.CompletedAt.IsZero():
		return &flink.Cause{Class: "java.io.FileNotFoundException", Message: "Cannot find checkpoint or savepoint file/directory " + f.Path}
	case f.Operators > operators(s) && !s.AllowNonRestoredState:
		return &flink.Cause{Class: "java.lang.IllegalStateException", Message: "Cannot map checkpoint/savepoint state for an operator"}
	case s.Jar.EntryClass == ChangesType, flink.Newer(f.FlinkVersion, s.FlinkVersion):
		return &flink.Cause{Class: "org.apache.flink.util.StateMigrationException", Message: "the serializer is incompatible"}
	}
	return nil
}

// failure is how long the tasks of a program run until they fail, and why; 0: they do not fail.
func failure(s flink.Spec, needsMemory int64) (time.Duration, flink.Cause) {
	bug := flink.Cause{Class: "java.lang.ArithmeticException", Message: "/ by zero", By: flink.ByJob}
	if s.Base.Image == ImageThatCrashes {
		s.Jar.EntryClass = CrashesLate
	}
	if strings.Contains(s.SQL, "/ 0") {
		s.Jar.EntryClass = Crashes
	}
	switch s.Jar.EntryClass {
	case Crashes, ChangesType:
		return s.CheckpointInterval() * 3 / 10, bug
	case CrashesLate, CrashesWithState, CrashesInMeaning:
		return s.CheckpointInterval() * 12 / 10, bug
	case CrashesWhenWide:
		if s.Parallelism > 3 {
			return s.CheckpointInterval() * 12 / 10, bug
		}
	}
	if has, _ := flink.ParseMemory(s.TaskManager.Memory); has < needsMemory {
		return s.CheckpointInterval() * 15 / 10, flink.Cause{Class: "java.lang.OutOfMemoryError", Message: "Java heap space", By: flink.ByJob}
	}
	return 0, flink.Cause{}
}
