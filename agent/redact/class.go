package redact

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

const withheld = "(details stay in the cluster)"

// quoting is where the agent's own words end at the latest: it quotes others after a colon, in parentheses or in quotes.
var quoting = regexp.MustCompile(`: |; | \(|"`)

// ClassOnly is a text without what Flink, a program or Kubernetes wrote, except the kind of the failure. headed says that it
// begins with the agent's own words.
func ClassOnly(text string, headed bool) string {
	return harmless{}.reduce(text, headed, func(string) bool { return true })
}

// ClassOnly is the function of that name for a job. It keeps the refusals of the owner's policy, and only such classes as the job has
// thrown: a record can look like the name of one.
func (g *Guard) ClassOnly(uid, text string, headed bool) string {
	h := g.harmlessOf(uid)
	return h.reduce(text, headed, func(class string) bool { return slices.Contains(h.classes, class) || failure.KnowsClass(class) })
}

// harmless are texts about a job that are known not to have its data.
type harmless struct {
	classes  []string // of its exceptions
	refusals []string // of the owner's policy
}

// maxHarmless bounds each of the lists.
const maxHarmless = 16

func withHarmless(list []string, text string) []string {
	if text == "" || slices.Contains(list, text) {
		return list
	}
	return append(slices.Clone(list[max(0, len(list)-maxHarmless+1):]), text)
}

func (h harmless) reduce(text string, headed bool, isClass func(string) bool) string {
	var refusals []string
	rest := text
	for _, refusal := range h.refusals {
		if strings.Contains(rest, refusal) {
			refusals, rest = append(refusals, refusal), strings.ReplaceAll(rest, refusal, "")
		}
	}
	head := ""
	if headed {
		end := len(rest)
		if at := quoting.FindStringIndex(rest); at != nil {
			end = at[0]
		}
		head, rest = strings.TrimSpace(rest[:end]), rest[end:]
	}
	if strings.Trim(rest, ":. ") == "" {
		return text
	}
	short := strings.TrimSpace(join(": ", head, failure.EssenceWith(rest, isClass)) + " " + withheld)
	return join(". ", append([]string{short}, refusals...)...)
}

func join(separator string, parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), separator)
}

func (g *Guard) harmlessOf(uid string) harmless {
	g.mu.Lock()
	defer g.mu.Unlock()
	if j := g.jobs[uid]; j != nil {
		return j.harmless
	}
	return harmless{}
}

func (g *Guard) noteHarmless(uid, class, refusal string) {
	j := g.job(uid)
	g.mu.Lock()
	defer g.mu.Unlock()
	j.harmless = harmless{classes: withHarmless(j.harmless.classes, class), refusals: withHarmless(j.harmless.refusals, refusal)}
}

// Heeding is a policy whose refusals of a job pass ClassOnly.
func (g *Guard) Heeding(uid string, p flink.Policy) flink.Policy { return heededPolicy{g, uid, p} }

type heededPolicy struct {
	guard  *Guard
	uid    string
	policy flink.Policy
}

// CheckSpec implements flink.Policy.
func (p heededPolicy) CheckSpec(s flink.Spec) error { return p.noted(p.policy.CheckSpec(s)) }

// CheckPath implements flink.Policy.
func (p heededPolicy) CheckPath(field, path string) error {
	return p.noted(p.policy.CheckPath(field, path))
}

func (p heededPolicy) noted(refusal error) error {
	if refusal != nil {
		p.guard.noteHarmless(p.uid, "", refusal.Error())
	}
	return refusal
}

// Withhold is a status whose messages are made anew from its data, so that no text of the job is in them. The text of its quote is
// left to ClassOnly.
func (g *Guard) Withhold(uid string, st flink.Status) flink.Status {
	e := st.Explained()
	if e.Quote != (flink.Quote{}) {
		e.Quote.Task, e.Quote.Withheld = "", true
	}
	kind := e.Quote
	if kind.Text != "" {
		kind.Text = g.ClassOnly(uid, kind.Text, false)
	}
	e.Detail = join(". ", report.Headline(st), kind.String())
	st.Message, st.Explanation = report.Advised(e.Detail, cmp.Or(g.nameOf(uid), "JOB"), e.Remedies), &e
	st.Conditions, st.Transitions = slices.Clone(st.Conditions), slices.Clone(st.Transitions)
	for i := range st.Conditions {
		switch c := &st.Conditions[i]; c.Type {
		case flink.ConditionReady, flink.ConditionReconciling, flink.ConditionStalled:
			c.Message = st.Message
		case flink.ConditionMajorUpgrade:
		default:
			c.Message = g.ClassOnly(uid, c.Message, true)
		}
	}
	for i := range st.Transitions {
		t := &st.Transitions[i]
		t.Message = cmp.Or(t.Headline, report.Headline(flink.Status{State: t.State, Situation: t.Situation}))
	}
	return st
}

func (g *Guard) nameOf(uid string) string {
	g.mu.Lock()
	defer g.mu.Unlock()
	if j := g.jobs[uid]; j != nil {
		return j.name
	}
	return ""
}
