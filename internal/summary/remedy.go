package summary

import (
	"cmp"
	"iter"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/shell"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

const maxRemedies = 10

type remedy = flinkv1.Remedy_builder

// advice has the commands that a message can advise. JOB and HOME are the job and its cluster, and * is a path.
var advice = []struct {
	words string
	remedy
}{
	{"restart JOB", remedy{Title: "Restart", Action: "restart"}},
	{"restart JOB --no-savepoint", remedy{Title: "Restart without a savepoint", Action: "restart", NoSavepoint: true, Confirm: true}},
	{"restart JOB --empty", remedy{Title: "Restart without state", Action: "restart", Empty: true, Confirm: true}},
	{"restart JOB --from PATH", remedy{Title: "Restart from a snapshot", Action: "restart", Input: "from", Confirm: true}},
	{"restart JOB --from *", remedy{Title: "Restart from the earlier snapshot", Action: "restart", Confirm: true}},
	{"rollback JOB", remedy{Title: "Roll back", Action: "rollback"}},
	{"rollback JOB --to GENERATION", remedy{Title: "Roll back to a version", Action: "rollback", Input: "generation"}},
	{"resume JOB", remedy{Title: "Resume", Action: "resume"}},
	{"edit JOB", remedy{Title: "Change the spec", Action: "edit"}},
	{"apply -f FILE", remedy{Title: "Change the spec", Action: "edit"}},
	{"move JOB --cancel", remedy{Title: "Cancel the move", Action: "cancel-move"}},
	{"move JOB --to CLUSTER", remedy{Title: "Move to another cluster", Action: "move", Input: "cluster"}},
	{"delete job JOB", remedy{Title: "Delete the job", Action: "delete", Confirm: true}},
	{"failover HOME --to CLUSTER --confirm-it-is-down", remedy{Title: "Fail the cluster over", Action: "failover", Input: "cluster", Confirm: true}},
	{"recover accept JOB", remedy{Title: "Accept the job", Action: "accept", Confirm: true}},
	{"recover discard JOB", remedy{Title: "Discard the job", Action: "discard", Confirm: true}},
	{"recover skip HOME", remedy{Title: "Stop waiting for the cluster", Confirm: true}},
	{"recover", remedy{Title: "List what is open after the restore"}},
	{"cluster invite HOME", remedy{Title: "Invite the cluster again", Action: "invite"}},
	{"cluster invite HOME --replace", remedy{Title: "Replace the agent", Action: "invite", Replace: true, Confirm: true}},
}

// remedies are the commands that a status advises, and those that go without saying. A message can quote a job's exceptions, so
// only commands of the table count, and only for this job and its cluster.
func remedies(j *flinkv1.Job, reason string, suspended bool) (out []*flinkv1.Remedy) {
	s, m := j.GetStatus(), j.GetMetadata()
	texts := []string{s.GetMessage(), Condition(s, flink.ConditionPossibleLoss).GetMessage(), Condition(s, flink.ConditionAgentRefused).GetMessage()}
	var all [][]string
	for _, text := range texts {
		all = slices.AppendSeq(all, commands(text))
	}
	changeable := !Moving(s) && !m.HasDeletedAt() && s.GetFreshness() != frozen && !advises(s.GetMessage(), "recover")
	if changeable && slices.Contains([]string{reasonRefused, reasonNotApplied, reasonFailed, reasonFailing, reasonLagging}, reason) {
		if reason != reasonLagging && hasBetterVersion(j) && !s.HasRefusedChange() { // else the message says whether it helps
			all = slices.Insert(all, 0, []string{"rollback", m.GetName()})
		}
		all = append(all, []string{"edit", m.GetName()})
	}
	if changeable && suspended {
		all = append(all, []string{"resume", m.GetName()})
	}
	for _, words := range all {
		r := remedyOf(j, words)
		if r != nil && len(out) < maxRemedies && !slices.ContainsFunc(out, func(o *flinkv1.Remedy) bool { return o.GetCommand() == r.GetCommand() }) {
			out = append(out, r)
		}
	}

	return withWaysOfChange(j, out)
}

// withWaysOfChange puts first what decides about a refused change: to undo it, and then each way to allow it.
func withWaysOfChange(j *flinkv1.Job, others []*flinkv1.Remedy) []*flinkv1.Remedy {
	refused, m := wire.RefusedChangeFromProto(j.GetStatus().GetRefusedChange()), j.GetMetadata()
	if refused.ID == "" {
		return others
	}
	var first []*flinkv1.Remedy
	if i := slices.IndexFunc(others, func(r *flinkv1.Remedy) bool { return r.GetAction() == "rollback" }); i >= 0 {
		first = append(first, others[i])
		others = slices.Delete(others, i, i+1)
	}
	for _, way := range refused.Ways() {
		r := remedy{
			Title: "Keep the state anyway", Warning: "It is not proven that the state fits the changed program. Results can be wrong, without any error.",
			Action: "allow-change", Confirm: true, StateChange: wire.StateChangeToProto(way),
			Command: way.Command(m.GetName()) + " --tenant " + shell.Word(m.GetTenant()),
		}
		if way.State == flink.StateEmpty {
			r.Title = "Let operators start empty"
			r.Warning = "These operators lose their state and start empty: " + cmp.Or(refused.Operators, "those that the refusal names") + "."
		}
		first = append(first, r.Build())
	}

	return append(first, others...)
}

// hasBetterVersion reports whether an earlier generation worked, and the newest has not.
func hasBetterVersion(j *flinkv1.Job) bool {
	s, newest := j.GetStatus(), j.GetMetadata().GetGeneration()
	if running := s.GetObservedGeneration(); running > 0 && running < newest && s.GetState() == string(flink.Running) {
		return true
	}
	worked := s.GetSettledGenerations()

	return len(worked) > 0 && !slices.Contains(worked, newest) && s.GetState() != string(flink.Finished)
}

// remedyOf is what the words of a command do; nil: it is not in the table.
func remedyOf(j *flinkv1.Job, words []string) *flinkv1.Remedy {
	names := map[string]string{"JOB": j.GetMetadata().GetName(), "HOME": j.GetStatus().GetCluster()}
	for _, a := range advice {
		form := strings.Fields(a.words)
		if !slices.EqualFunc(form, words, func(f, word string) bool { return f == "*" || cmp.Or(names[f], f) == word }) {
			continue
		}
		r, line := a.remedy, []string{"waterwheel"}
		if i := slices.Index(form, "*"); i >= 0 {
			r.From = words[i]
		}
		for _, word := range words {
			line = append(line, shell.Word(word))
		}
		r.Command = strings.Join(line, " ") + " --tenant " + shell.Word(j.GetMetadata().GetTenant())

		return r.Build()
	}

	return nil
}

var command = regexp.MustCompile("`waterwheel ([^`\n]+)`")

// commands yields the words of each command in a text, without the program's name.
func commands(text string) iter.Seq[[]string] {
	return func(yield func([]string) bool) {
		for _, found := range command.FindAllStringSubmatch(text, 4*maxRemedies) {
			if !yield(strings.Fields(found[1])) {
				return
			}
		}
	}
}

// advises reports whether a text has a command with all of some words.
func advises(text string, all ...string) bool {
	for words := range commands(text) {
		if !slices.ContainsFunc(all, func(word string) bool { return !slices.Contains(words, word) }) {
			return true
		}
	}

	return false
}
