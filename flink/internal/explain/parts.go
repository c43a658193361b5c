package explain

import (
	"fmt"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// An explanation is built from parts. Only Own and LedBy fill Why, so what they get must not come from a job, from Flink or
// from Kubernetes.

// Own explains without quoting anybody.
func Own(format string, args ...any) flink.Explanation {
	text := fmt.Sprintf(format, args...)
	return flink.Explanation{Why: text, Detail: text}
}

// Quoting explains by a text of others, and by what the table of failures knows of it.
func Quoting(text string, where failure.Where) flink.Explanation {
	v := failure.ClassifyCause(&flink.Cause{Message: text}, where)
	return flink.Explanation{Why: v.Sentence, Quote: flink.Quote{ID: v.ID, Text: text}, Detail: text}
}

// Naming explains by a text that is no failure, and has names from the job.
func Naming(text string) flink.Explanation {
	return flink.Explanation{Quote: flink.Quote{Text: text}, Detail: text}
}

// OfCause explains by a failure.
func OfCause(c flink.Cause, where failure.Where, spec flink.Spec) flink.Explanation {
	e := flink.Explanation{Detail: failure.Context(c) + c.String()}
	if where == failure.AtRestore && failure.ClassifyCause(&c, where).Sentence == "" {
		where = failure.AtRunning // tasks can fail before the agent sees them all run
	}
	e.Quote = failure.QuoteOf(c, where)
	if v := failure.ClassifyCause(&c, where); v.Sentence != "" {
		e.Why = v.For(spec).Sentence
		e.Detail = e.Why + " (" + e.Detail + ")"
	}
	return e
}

// LedBy puts own words before an explanation.
func LedBy(words string, e flink.Explanation) flink.Explanation {
	e.Why, e.Detail = Join(words, ": ", e.Why), Join(words, ": ", e.Detail)
	return e
}

// FollowedBy adds to an explanation one that quotes nothing.
func FollowedBy(e, more flink.Explanation) flink.Explanation {
	e.Why, e.Detail = Join(e.Why, ". ", more.Why), Join(e.Detail, ". ", more.Detail)
	e.Remedies = slices.Concat(e.Remedies, more.Remedies)
	return e
}

// Advising adds remedies to an explanation.
func Advising(e flink.Explanation, kinds ...flink.RemedyKind) flink.Explanation {
	for _, r := range flink.Remedies(kinds...) {
		if !slices.Contains(e.Remedies, r) {
			e.Remedies = append(slices.Clip(e.Remedies), r)
		}
	}
	return e
}

// AdvisingAnySnapshot is for a job whose newest snapshot is of no use, and of which no other is known.
func AdvisingAnySnapshot(e flink.Explanation) flink.Explanation {
	return Advising(e, flink.RemedyRestartFromPath, flink.RemedyRestartEmpty)
}

// AdvisingSnapshot offers a restart from a snapshot, or from any if its path is not known.
func AdvisingSnapshot(e flink.Explanation, path string) flink.Explanation {
	if path == "" {
		return AdvisingAnySnapshot(e)
	}
	e.Remedies = append(slices.Clip(e.Remedies), flink.Remedy{Kind: flink.RemedyRestartFromSnapshot, Target: path})
	return e
}

// WithoutEarlierSnapshot is for a job that has found its state after all. That snapshot would repeat output, and may be gone by now.
func WithoutEarlierSnapshot(e flink.Explanation) flink.Explanation {
	e.Remedies = slices.DeleteFunc(slices.Clone(e.Remedies), func(r flink.Remedy) bool { return r.Kind == flink.RemedyRestartFromSnapshot })
	return e
}
