package flink

import (
	"slices"
	"strings"
)

// Seat is what a run has instead of a Flink of its own: a place in one that several jobs share.
type Seat struct {
	Flink    Run               // that the run's job is in; its uid is no job's
	Jar      string            // name by which that JobManager knows the program's jar
	Settings map[string]string // settings of Flink that the job has to itself
	Files    string            `json:",omitempty"` // what FilesDir stands for in arguments; empty: nothing
}

// Member is a run that has a seat.
type Member struct {
	Launch Launch
	Seat   Seat
}

// Sharing is what is known of the Flink that a run's job is in with others.
type Sharing struct {
	Seat
	Jobs         []string // names of the others
	Apart        string   // another job that says the same name and is elsewhere, and why, in words; empty: there is none
	TaskManagers int32    // that all jobs need together
	Own          int32    // that this job would need for itself
}

// Args are the arguments of a program that runs in the seat.
func (s *Seat) Args(args []string) []string {
	if s.Files == "" {
		return args
	}
	args = slices.Clone(args)
	for i, arg := range args {
		args[i] = strings.ReplaceAll(arg, FilesDir, s.Files)
	}
	return args
}

// Unshared is why a job cannot share a Flink, in words that follow "it"; empty: it can. What the program needs would have to
// be there before the Flink starts.
func (s Spec) Unshared() string {
	if s.inPython() {
		return "is a program in Python"
	}
	return ""
}

func (s Spec) inPython() bool {
	return s.Python != "" || s.PythonFile != "" || strings.HasPrefix(s.Jar.EntryClass, "org.apache.flink.client.python.")
}

func (f *faults) sharing(s Spec) {
	switch why := s.Unshared(); {
	case s.ShareWith == "":
	case !nameForm.MatchString(s.ShareWith):
		f.add("spec.shareWith", s.ShareWith, nameRemedy)
	case why != "":
		f.add("spec.shareWith", s.ShareWith, "is not for this job, since it "+why+": remove it, and the job gets a Flink of its own")
	}
}
