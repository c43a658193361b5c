package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Advice is a remedy for one job.
type Advice struct {
	flink.Remedy
	Form

	Note string // another way to do the same; empty: none
}

// Form is how a remedy is offered. The API describes Action and Input at its message Remedy.
type Form struct {
	Title   string // an imperative
	Command string // in the table JOB, HOME and TARGET stand for the job, its cluster and the remedy's target
	Action  string
	Input   string
	Confirm bool
	Warning string
	Needs   Role
}

// Role is who may carry a remedy out.
type Role int

// The roles.
const (
	Operator Role = iota // of the job's tenant
	HubViewer
	HubOperator
	HubAdmin
	clusterOperator // of the hub, or an admin of the only tenant of the job's cluster
)

// String is the role in a sentence.
func (r Role) String() string {
	return [...]string{"an operator of the tenant", "a viewer of the hub", "an operator of the hub", "an admin of the hub", "an admin of the tenant"}[r]
}

func (c Rights) holds(r Role) bool {
	return [...]bool{c.Operator, c.HubViewer, c.HubOperator, c.HubAdmin, c.HubOperator || c.Admin}[r]
}

// whoMay is the role that a remedy needs for this job. Operators of the hub act on clusters, and so does a cluster's only owner.
func (f *Facts) whoMay(form Form) Role {
	if form.Needs == HubOperator && f.Cluster.HasOneOwner {
		return clusterOperator
	}
	return form.Needs
}

const repeatsOutput = "The job processes everything after that snapshot again."

var forms = map[flink.RemedyKind]Form{
	flink.RemedyEdit:           {Title: "Change the spec", Command: "edit JOB", Action: "edit"},
	flink.RemedyRestart:        {Title: "Restart", Command: "restart JOB", Action: "restart"},
	flink.RemedyRestartUnsaved: {Title: "Restart without a savepoint", Command: "restart JOB --no-savepoint", Action: "restart", Confirm: true},
	flink.RemedyRestartFromSnapshot: {
		Title: "Restart from the earlier snapshot", Command: "restart JOB --from TARGET", Action: "restart", Confirm: true, Warning: repeatsOutput,
	},
	flink.RemedyRestartFromDeleted: {
		Title: "Continue from the state of the deleted job", Command: "restart JOB --from TARGET", Action: "restart", Confirm: true,
		Warning: repeatsOutput,
	},
	flink.RemedyRestartFromPath: {Title: "Restart from a snapshot", Command: "restart JOB --from PATH", Action: "restart", Input: "from", Confirm: true},
	flink.RemedyRestartEmpty:    {Title: "Restart without state", Command: "restart JOB --empty", Action: "restart", Confirm: true},
	flink.RemedyDeleteUnsaved:   {Title: "Delete without a savepoint", Command: "delete job JOB --policy cancel", Action: "delete-unsaved", Confirm: true},
	flink.RemedyRollBack:        {Title: "Roll back", Command: "rollback JOB", Action: "rollback"},
	flink.RemedyRollBackTo:      {Title: "Roll back to a version", Command: "rollback JOB --to GENERATION", Action: "rollback", Input: "generation"},
	flink.RemedyAllowChange: {
		Title: "Keep the state anyway", Command: "allow-change JOB --id ID --state STATE", Action: "allow-change", Confirm: true,
		Warning: "It is not proven that the state fits the changed program. Results can be wrong, without any error.",
	},
	flink.RemedyReplay:      {Title: "Replay the sources", Command: "allow-change JOB --state replay", Action: "allow-change", Confirm: true, Warning: replayWarning},
	flink.RemedyAcknowledge: {Title: "Accept the gap", Command: "acknowledge JOB", Action: "acknowledge", Confirm: true, Warning: "The skipped rows stay missing."},
	flink.RemedySkipRecord: {
		Title: "Skip that record", Command: "seek JOB --skip TARGET", Action: "seek", Confirm: true,
		Warning: "Its source leaves that one record out. Another source of the topic, or a sink without transactions, can still have it. Other records count, and the state stays.",
	},
	flink.RemedySkipFailing: {
		Title: "Skip all records that fail", Command: "seek JOB --skip-failing --at-most 100", Action: "seek", Confirm: true,
		Warning: "A check lists them first, and skips none if there are more than 100. Their sources leave them out. Other records count, and the state stays.",
	},
	flink.RemedySetSecret: {
		Title: "Save a new password as a secret", Command: "secret set TARGET", Action: "set-secret",
		Warning: "Then replace the variable's value by sealed: and the name of the secret. Earlier versions of the job still show the old password.",
	},
	flink.RemedySealAgain:    {Title: "Set the secret again", Command: "secret set TARGET", Action: "set-secret"},
	flink.RemedyNewValue:     {Title: "Set the secret", Command: "secret set TARGET", Action: "set-secret"},
	flink.RemedyResume:       {Title: "Resume", Command: "resume JOB", Action: "resume"},
	flink.RemedyMove:         {Title: "Move to another cluster", Command: "move JOB --to CLUSTER", Action: "move", Input: "cluster"},
	flink.RemedyCancelMove:   {Title: "Cancel the move", Command: "move JOB --cancel", Action: "cancel-move"},
	flink.RemedyDelete:       {Title: "Delete the job", Command: "delete job JOB", Action: "delete", Confirm: true},
	flink.RemedyPlanFailover: {Title: "Plan a failover", Command: "failover HOME", Action: "failover", Input: "cluster", Confirm: true, Needs: HubOperator},
	flink.RemedyFailOver: {
		Title: "Fail the cluster over", Command: "failover HOME --to CLUSTER --confirm-it-is-down", Action: "failover", Input: "cluster",
		Confirm: true, Warning: "Only if the cluster is down.", Needs: HubOperator,
	},
	flink.RemedyAccept:  {Title: "Accept the job", Command: "recover accept JOB", Action: "accept", Confirm: true, Needs: HubAdmin},
	flink.RemedyDiscard: {Title: "Discard the job", Command: "recover discard TARGET", Action: "discard", Confirm: true, Needs: HubAdmin},
	flink.RemedySkipCluster: {
		Title: "Stop waiting for the cluster", Command: "recover skip TARGET", Action: "skip-cluster", Confirm: true,
		Warning: "Only if the cluster is down.", Needs: HubAdmin,
	},
	flink.RemedyListUnclear:  {Title: "List what is open after the restore", Command: "recover", Action: "list-unclear", Needs: HubViewer},
	flink.RemedyInvite:       {Title: "Invite the cluster again", Command: "cluster invite HOME", Action: "invite", Needs: HubAdmin},
	flink.RemedyReplaceAgent: {Title: "Replace the agent", Command: "cluster invite HOME --replace", Action: "invite", Confirm: true, Needs: HubAdmin},
}

// MostFailing is the --at-most of the remedy that skips all records that fail.
const MostFailing = 100

const maxRemedies = 10

// allowed are the remedies of an agent that the hub accepts now. An agent does not know that its job moves, or that its cluster was
// removed. What only the hub may advise is dropped.
func (f *Facts) allowed(remedies []flink.Remedy) []flink.Remedy {
	return slices.DeleteFunc(slices.Clone(remedies), func(r flink.Remedy) bool {
		switch {
		case r.Kind == flink.RemedyEdit:
			return !f.isChangeable()
		case r.Kind == flink.RemedyDeleteUnsaved:
			return !f.Job.Deleting || f.Cluster.Freshness == Frozen
		case r.Kind == flink.RemedySkipRecord:
			return !f.canSeek() || !flink.IsPlace(r.Target)
		case r.Kind == flink.RemedySkipFailing:
			return !f.canSeek()
		case forms[r.Kind].Action == "restart":
			return !f.isRestartable()
		}
		return true
	})
}

// advise is what the caller may do of some remedies, and who may do the others.
func advise(f *Facts, remedies []flink.Remedy) (all []Advice, referral string) {
	var referred []Role
	for i, r := range remedies {
		form := forms[r.Kind]
		form.Needs = f.whoMay(form)
		switch {
		case slices.Contains(remedies[:i], r), len(all) == maxRemedies, f.refuses(form):
		case f.Caller.holds(form.Needs):
			all = append(all, f.aboutSlots(f.adviceOf(r)))
		case r.Kind != flink.RemedyResume && !slices.Contains(referred, form.Needs):
			referred = append(referred, form.Needs)
			referral = sentences(referral, capitalized(form.Needs.String())+" can "+form.infinitive())
		}
	}
	return all, referral
}

func (f *Facts) adviceOf(r flink.Remedy) Advice {
	a := Advice{Remedy: r, Form: forms[r.Kind]}
	names := map[string]string{"JOB": f.Job.Name, "HOME": f.Cluster.Name, "TARGET": r.Target, "ID": r.Change.ID, "STATE": r.Change.State}
	words := strings.Fields(a.Command)
	for i, word := range words {
		if name, isBlank := names[word]; isBlank {
			words[i] = flink.ShellWord(name)
		}
	}
	a.Command = "waterwheel " + strings.Join(words, " ")
	if r.Kind == flink.RemedyCancelMove && f.Move.Failover {
		a.Title = "Cancel the failover"
	}
	if r.Kind == flink.RemedyAcknowledge && slices.ContainsFunc(f.Status.Findings, isReread) {
		a.Warning = "Skipped changes stay missing, and deleted rows stay in the sinks."
	}
	if r.Kind == flink.RemedyAcknowledge && holds(f.Status, flink.ConditionPossibleLoss) {
		a.Title, a.Warning = "Accept the possible loss", "Rows that are missing stay missing."
	}
	if r.Kind == flink.RemedyNewValue {
		a.Title = "Set secret " + r.Target
	}
	if r.Kind == flink.RemedyReplay {
		a.Warning = f.requestWarning()
	}
	if r.Kind != flink.RemedyAllowChange {
		return f.cured(a)
	}
	refused, spec := f.Status.RefusedChange, "the spec"
	if refused.Generation != f.Job.Generation {
		spec = fmt.Sprintf("the spec of generation %d", refused.Generation)
	}
	a.Note = fmt.Sprintf("Or add `stateChange: %s` to %s", r.Change, spec)
	switch r.Change.State {
	case flink.StateReplay:
		a.Title, a.Warning = forms[flink.RemedyReplay].Title, refused.Warning(flink.StateReplay)+"."
		if r.Change.LoseHistory != "" {
			a.Title, a.Command = "Replay and lose history", r.Change.Command(f.Job.Name)
		}
	case flink.StateEmpty:
		a.Title, a.Warning = "Let operators start empty", refused.Warning(flink.StateEmpty)+"."
		if outputs := f.Status.Fence.Outputs; len(outputs) > 0 {
			a.Warning = strings.Join(append([]string{a.Warning}, DescribeSetback(EmptyOperators, outputs)...), " ")
		}
	}
	return a
}

// Points is the warning of an advice as a list, for a client that also shows the verdict; nil: it has to show the warning.
func (f *Facts) Points(a Advice) []string {
	s := f.Status
	isOnRequest := a.Kind == flink.RemedyReplay && s.Situation != preflightRefused
	if !s.Verdict.HasParts() || a.Kind != flink.RemedyAllowChange && !isOnRequest {
		return nil
	}
	points := s.RefusedChange.Points(a.Change.State, s.Verdict)
	if a.Change.State == flink.StateEmpty && len(s.Fence.Outputs) > 0 {
		for _, sentence := range DescribeSetback(EmptyOperators, selectEmptied(s.Fence.Outputs, s.Verdict)) {
			points = append(points, strings.TrimSuffix(sentence, "."))
		}
	}
	return points
}

// selectEmptied returns the outputs whose statements start empty with flink.StateEmpty, or all if the verdict does not tell which.
func selectEmptied(outputs []flink.Output, v *flink.StateVerdict) []flink.Output {
	var emptied []flink.Output
	for _, part := range v.Parts {
		if part.Removed || !slices.ContainsFunc(part.Ways, func(w flink.WayVerdict) bool { return w.State == flink.StateEmpty }) {
			continue
		}
		i := slices.IndexFunc(outputs, func(o flink.Output) bool { return o.Name == part.Name })
		if isOperator := len(part.Lines) == 0; isOperator || i < 0 {
			return outputs
		}
		emptied = append(emptied, outputs[i])
	}
	if len(emptied) == 0 || v.Omitted > 0 {
		return outputs
	}
	return emptied
}

func (f Form) infinitive() string { return strings.ToLower(f.Title[:1]) + f.Title[1:] }

// sentence has no command but our own: a warning can name the job's operators.
func (a Advice) sentence() string {
	warning := strings.TrimSuffix(withoutCommands(a.Warning), ".")
	return sentences(fmt.Sprintf("To %s: `%s`", a.infinitive(), a.Command), a.Note, warning)
}

// Advised is a text with the commands of an agent's remedies, for readers of Status.Message who have no hub that explains it.
func Advised(text, job string, remedies []flink.Remedy) string {
	f := Facts{Job: Job{Name: job}}
	for _, r := range remedies {
		a := f.adviceOf(r)
		text = sentences(text, fmt.Sprintf("To %s: `%s`", a.infinitive(), a.Command))
	}
	return text
}
