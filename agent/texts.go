package agent

import (
	"context"
	"os"

	"github.com/waterwheel-io/waterwheel/agent/redact"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// Values of PolicyConfig.FailureTexts.
const (
	TextsMasked = "masked" // without credentials and secrets
	TextsClass  = "class"  // only the kind of a failure
)

func (a *Agent) newGuard(deps Deps) *redact.Guard {
	f, _ := deps.Flink.(redact.Flink)
	if a.cfg.Runtime.Kind == kindKubernetes {
		return redact.New(f, nil)
	}
	return redact.New(f, os.LookupEnv)
}

// censor is what the hub gets of a text about a job.
func (a *Agent) censor(uid, text string, headed bool) string {
	if a.cfg.Jobs.FailureTexts == TextsClass {
		text = a.guard.ClassOnly(uid, text, headed)
	}
	return a.guard.Mask(uid, text)
}

// withholding makes the messages of a status anew if the owner keeps a job's texts in the cluster; nil: the owner does not.
func (a *Agent) withholding() func(uid string, st flink.Status) flink.Status {
	if a.cfg.Jobs.FailureTexts != TextsClass {
		return nil
	}
	return func(uid string, st flink.Status) flink.Status { return a.guard.Withhold(uid, st) }
}

// reportFailures gives the hub as much of a job's failures as the cluster's owner allows.
func (a *Agent) reportFailures(uid string, log flink.FailureLog) {
	if a.cfg.Jobs.FailureTexts == TextsClass {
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
