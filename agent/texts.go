package agent

import (
	"context"
	"os"

	"github.com/waterwheel-io/waterwheel/agent/redact"
	"github.com/waterwheel-io/waterwheel/agent/uploads"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/internal/confine"
)

// Values of PolicyConfig.FailureTexts.
const (
	TextsMasked = "masked" // without credentials and secrets
	TextsClass  = "class"  // only the kind of a failure
	TextsNone   = "none"   // no text that a job can choose, wherever it stands
)

// keepsTexts reports whether the texts of failures stay in the cluster. Then logs, Flink's UI and the names in graphs do too.
func (c PolicyConfig) keepsTexts() bool {
	return c.FailureTexts == TextsClass || c.confines()
}

func (c PolicyConfig) confines() bool { return c.FailureTexts == TextsNone }

func (a *Agent) newGuard(deps Deps) *redact.Guard {
	f, _ := deps.Flink.(redact.Flink)
	if a.cfg.Runtime.Kind == kindKubernetes {
		return redact.New(f, nil)
	}
	return redact.New(f, os.LookupEnv)
}

// censor is what the hub gets of a text about a job.
func (a *Agent) censor(uid, text string, headed bool) string {
	switch a.cfg.Jobs.FailureTexts {
	case TextsNone:
		return a.filter.Text(uid, text)
	case TextsClass:
		text = a.guard.ClassOnly(uid, text, headed)
	}
	return a.guard.Mask(uid, text)
}

// withholding makes the messages of a status anew if the owner keeps a job's texts in the cluster; nil: the owner does not.
func (a *Agent) withholding() func(uid string, st flink.Status) flink.Status {
	switch a.cfg.Jobs.FailureTexts {
	case TextsNone:
		return a.filter.Status
	case TextsClass:
		return a.guard.Withhold
	}
	return nil
}

// report shows a status in the cluster, and gives it to the session. Paths are checked here, where the order is at hand: the
// session also sends statuses that were saved before a restart.
func (a *Agent) report(ctx context.Context, o flink.Order, s flink.Status) error {
	s.Inventory.Trouble = a.guard.Text(ctx, o.UID, s.Inventory.Trouble)
	s.Inventory.Scrub.Unknown = a.guard.Text(ctx, o.UID, s.Inventory.Scrub.Unknown)
	a.view.put(o, s)
	if a.cfg.Jobs.confines() {
		s = a.filter.Paths(o, s)
	}
	return a.session.Report(ctx, o.UID, s)
}

// heeding is a policy whose refusals reach the hub whole.
func (a *Agent) heeding(uid string, p flink.Policy) flink.Policy {
	if a.cfg.Jobs.confines() {
		return a.filter.Heeding(uid, p)
	}
	return a.guard.Heeding(uid, p)
}

// jarHub is the hub as the courier of uploaded jars calls it.
func (a *Agent) jarHub() uploads.Hub {
	if a.cfg.Jobs.confines() {
		return confinedJars{a.session, a}
	}
	return a.session
}

// confinedJars tells the hub of no file that a job has named.
type confinedJars struct {
	uploads.Hub

	agent *Agent
}

// ReportKeptJars implements uploads.Hub.
func (c confinedJars) ReportKeptJars(ctx context.Context, uid string, found flink.UploadsFound) error {
	needed, _, err := c.agent.neededJars(ctx, uid)
	if err != nil {
		return err
	}
	found, ok := c.agent.filter.Jars(uid, found, needed)
	if !ok {
		return nil // the hub keeps its copies then
	}
	return c.Hub.ReportKeptJars(ctx, uid, found)
}

// reportFailures gives the hub as much of a job's failures as the cluster's owner allows.
func (a *Agent) reportFailures(uid string, log flink.FailureLog) {
	switch a.cfg.Jobs.FailureTexts {
	case TextsNone:
		log = confine.Failures(log)
	case TextsClass:
		log = redact.FailureClassesOnly(log)
	}
	a.session.ReportFailures(uid, log)
}

// masked takes the secrets out of what is seen of a job.
func (a *Agent) masked(look observer) observer {
	return func(ctx context.Context, o flink.Order, m plan.Memory) (flink.Observed, error) {
		seen, err := look(ctx, o, m)
		if err != nil {
			return seen, err
		}
		return a.guard.Observed(ctx, o, seen), nil
	}
}

// actor carries out one action.
type actor func(context.Context, plan.Action, flink.Observed) plan.Outcome

// maskedOutcomes takes the secrets out of the answers to actions.
func (a *Agent) maskedOutcomes(do actor) actor {
	return func(ctx context.Context, action plan.Action, seen flink.Observed) plan.Outcome {
		return a.guard.Outcome(ctx, action, seen, do(ctx, action, seen))
	}
}
