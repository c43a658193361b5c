package cli

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// decisionsShown is how many decisions `describe` has; `decisions` has all.
const decisionsShown = 3

// Bounds of --for.
const (
	minPause = time.Minute
	maxPause = 30 * 24 * time.Hour
)

func (a *app) decisionsCmd() *cobra.Command {
	var form output
	cmd := &cobra.Command{
		Use: "decisions JOB", Short: "Show, accept and undo what the agent changed of a job by itself",
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 1 {
				return unknownCommand(cmd, args[0])
			}
			return nil
		},
		Long: `Show what the job's agent decided by itself, newest last: it scales jobs (spec.autoscale) and heals them (spec.healing).

OUTCOME is what became of a decision:
  Trying    the job has the new values; they are undone if they do not help
  Proven    they helped
  Undone    they did not help, or somebody undid them
  Accepted  the spec has these values now
  Replaced  the spec, or a later decision, has other values now
  Advised   only shown: the agent changed nothing
  Stopped   the agent stopped the job and kept its state, since no change of settings can help`,
		Example: "  waterwheel decisions clicks -o wide\n  waterwheel decisions accept clicks\n  waterwheel decisions undo clicks 3\n  waterwheel decisions pause clicks --for 2h",
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return cmd.Help()
			}
			if err := form.check(); err != nil {
				return err
			}
			return a.run(func(cmd *cobra.Command, h *hub, args []string) error {
				name, err := jobName(args[0])
				if err != nil {
					return err
				}
				j, err := h.job(cmd.Context(), name)
				if err != nil {
					return err
				}
				return a.showDecisions(cmd, j, form)
			})(cmd, args)
		},
	}
	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error { return usagef("%s (see %s --help)", err, cmd.CommandPath()) })
	cmd.Flags().StringVarP((*string)(&form), "output", "o", "", "wide, json or yaml")
	cmd.AddCommand(a.acceptCmd(), a.undoCmd(), a.pauseCmd(), a.resumeCmd())
	return cmd
}

func (a *app) showDecisions(cmd *cobra.Command, j *flinkv1.Job, form output) error {
	name, s := j.GetMetadata().GetName(), j.GetStatus()
	if form == asJSON || form == asYAML {
		return form.one(cmd.OutOrStdout(), flinkv1.JobStatus_builder{
			Decisions: s.GetDecisions(), Overrides: s.GetOverrides(), DecisionsPausedUntil: s.GetDecisionsPausedUntil(),
		}.Build())
	}
	if len(s.GetDecisions()) == 0 {
		say(cmd, "No decisions about job/%s", name)
	} else if err := decisionTable(a.now(), s.GetDecisions(), form == asWide).write(cmd.OutOrStdout(), a.colour(cmd.OutOrStdout())); err != nil {
		return err
	}
	if until := s.GetDecisionsPausedUntil(); until != nil {
		cmd.PrintErrf("Paused until %s. End it with: waterwheel decisions resume %s\n", moment(a.now(), until), name)
	}
	if s.GetFreshness() != freshnessLive {
		cmd.PrintErrf("Status: %s\n", freshness(a.now(), s))
	}
	return nil
}

// moment is a time to come.
func moment(now time.Time, at *timestamppb.Timestamp) string {
	return fmt.Sprintf("%s (%s)", at.AsTime().Format(time.RFC3339), until(now, at))
}

func decisionTable(now time.Time, all []*flinkv1.Decision, wide bool) *table {
	header := []string{"NUMBER", "AGE", "BY", "OUTCOME", "PROBLEM", "CHANGE"}
	if wide {
		header = append(header, "EVIDENCE", "WHY")
	}
	t := newTable(header...)
	for _, d := range all {
		by := flink.ByText(d.GetBy())
		if d.GetWhileHubAway() {
			by += ", while the hub was away"
		}
		row := []cell{number(d.GetId()), aging(age(now, d.GetAt())), plain(by), outcomeCell(d), plain(capital(d.GetSymptom())), plain(changeText(d))}
		if wide {
			if len(d.GetChanges()) == 0 {
				row[len(row)-1] = plain("none") // why is in its own column
			}
			row = append(row, plain(d.GetEvidence()), aging(outcomeText(now, d)))
		}
		t.add(row...)
	}
	return t
}

// capital begins a text with a capital letter.
func capital(s string) string {
	first, size := utf8.DecodeRuneInString(s)
	if size == 0 {
		return s
	}
	return string(unicode.ToUpper(first)) + s[size:]
}

func outcomeCell(d *flinkv1.Decision) cell {
	c := plain(d.GetOutcome())
	switch flink.Outcome(d.GetOutcome()) {
	case flink.Proven, flink.Accepted:
		c.colour = green
	case flink.Stopped:
		c.colour = red
	case flink.Trying, flink.Advised, flink.Undone:
		c.colour = yellow
	case flink.Replaced:
	}
	if d.GetUndoRequested() {
		c.text += " (undo requested)"
	}
	return c
}

// changeText is what a decision changed, such as "parallelism 2 → 8". One that changed nothing says why.
func changeText(d *flinkv1.Decision) string {
	if len(d.GetChanges()) == 0 {
		return strings.TrimSuffix("none: "+orElse(d.GetWhy(), d.GetEvidence()), ": ")
	}
	var parts []string
	for _, c := range d.GetChanges() {
		parts = append(parts, fmt.Sprintf("%s %s → %s", flink.FieldName(c.GetField()), orNone(c.GetBefore()), orNone(c.GetAfter())))
	}
	return strings.Join(parts, ", ")
}

// outcomeText is why a decision came to its outcome.
func outcomeText(now time.Time, d *flinkv1.Decision) string {
	if d.GetWhy() == "" && d.GetOutcome() == string(flink.Trying) && d.HasProvenBy() && d.GetProvenBy().AsTime().After(now) {
		return "undone " + until(now, d.GetProvenBy()) + " unless it helps"
	}
	return d.GetWhy()
}

// decisions shows which values of the spec do not apply now, and the last decisions.
func (p *sheet) decisions(j *flinkv1.Job) {
	s := j.GetStatus()
	byID := map[int32]*flinkv1.Decision{}
	for _, d := range s.GetDecisions() {
		byID[d.GetId()] = d
	}
	if len(s.GetOverrides()) > 0 {
		p.section("Different from the spec now")
		t := newTable("FIELD", "SPEC", "NOW", "SINCE", "BY", "WHY")
		for _, o := range s.GetOverrides() {
			d := byID[o.GetDecision()]
			by := strings.TrimSpace(fmt.Sprintf("%s, decision %d", orElse(flink.ByText(d.GetBy()), "the agent"), o.GetDecision()))
			t.add(plain(flink.FieldName(o.GetField())), plain(orNone(o.GetSpec())), plain(orNone(o.GetValue())), plain(age(p.now, d.GetAt())), plain(by), plain(capital(d.GetSymptom())))
		}
		_ = t.write(p, false) // a Buffer takes everything
		if m := j.GetMetadata(); !moving(j) && !m.HasDeletedAt() {
			fmt.Fprintf(p, "Keep these values with `waterwheel decisions accept %s`", m.GetName())
			if slices.ContainsFunc(s.GetDecisions(), func(d *flinkv1.Decision) bool { // values that came with a move have none
				return d.GetOutcome() == string(flink.Trying) || d.GetOutcome() == string(flink.Proven)
			}) {
				fmt.Fprintf(p, ". Undo the newest with `waterwheel decisions undo %s`", m.GetName())
			}
			fmt.Fprintln(p)
		}
	}
	if all := s.GetDecisions(); len(all) > 0 {
		p.section("Last decisions of the agent")
		_ = decisionTable(p.now, all[max(0, len(all)-decisionsShown):], false).write(p, false)
	}
}

// tuning says what the agent may change of a job.
func (p *sheet) tuning(s *flinkv1.JobSpec) {
	if a := wire.SpecFromProto(s).Autoscale; a != (flink.Autoscale{}) {
		line := a.Does()
		if a.MaxParallelism > 0 {
			line += fmt.Sprintf(", parallelism %d to %d, at most %s behind", max(a.MinParallelism, 1), a.MaxParallelism, orElse(a.MaxLag, Age(a.Behind())))
		}
		if a.ScaleDownAfter != "" {
			line += ", scales down after " + a.ScaleDownAfter
		}
		if a.MaxMemory != "" {
			line += ", memory up to " + a.MaxMemory
		}
		p.field("Autoscaling", "%s", line)
	}
	p.field("Healing", "%s", s.GetHealing().GetMode())
}

// decisionArgs reads the number of a decision that may be given after a job; 0: none is.
func decisionArgs(args []string) (name string, id int32, err error) {
	if name, err = jobName(args[0]); err != nil || len(args) == 1 {
		return name, 0, err
	}
	n, err := strconv.ParseInt(args[1], 10, 32)
	if err != nil || n < 1 {
		return "", 0, usagef("%q is not the number of a decision: see `waterwheel decisions %s`", args[1], name)
	}
	return name, int32(n), nil
}

func (a *app) acceptCmd() *cobra.Command {
	return &cobra.Command{
		Use: "accept JOB [NUMBER]", Short: "Write the values that the agent chose into the job's spec", Args: args(1, 2),
		Long: `Write the values that the agent chose into the job's spec: those of one decision, or all that apply now. The job runs with these
values already, so it does not restart. The values of advice apply from then on.

Change your manifest too: applying the old one brings the old values back.`,
		Example: "  waterwheel decisions accept clicks\n  waterwheel decisions accept clicks 3",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, id, err := decisionArgs(args)
			if err != nil {
				return err
			}
			resp, err := h.jobs.AnswerDecision(cmd.Context(), adminv1.AnswerDecisionRequest_builder{Tenant: h.tenant, Name: name, Answer: "accept", Decision: id}.Build())
			if err != nil {
				return err
			}
			for _, c := range resp.GetChanges() {
				say(cmd, "job/%s: %s is %s now, instead of %s", name, c.GetField(), oneLine(orNone(c.GetAfter())), oneLine(orNone(c.GetBefore())))
			}
			cmd.PrintErrln("Change your manifest too: applying the old one brings the old values back.")
			return nil
		}),
	}
}

func (a *app) undoCmd() *cobra.Command {
	return &cobra.Command{
		Use: "undo JOB [NUMBER]", Short: "Return to the values of the spec that a decision changed", Args: args(1, 2),
		Long: `Return to the values of the spec that a decision changed: the newest that applies, or the one of that number.
The job restarts with its state if that is necessary. To keep the agent from deciding the same again, pause its decisions.`,
		Example: "  waterwheel decisions undo clicks",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, id, err := decisionArgs(args)
			if err != nil {
				return err
			}
			resp, err := h.jobs.AnswerDecision(cmd.Context(), adminv1.AnswerDecisionRequest_builder{Tenant: h.tenant, Name: name, Answer: "undo", Decision: id}.Build())
			if err != nil {
				return err
			}
			say(cmd, "job/%s: undoing decision %d%s", name, resp.GetDecision(), onceConnected(resp.GetJob()))
			return nil
		}),
	}
}

// onceConnected is said of what an agent cannot do yet.
func onceConnected(j *flinkv1.Job) string {
	if s := j.GetStatus(); s.GetFreshness() != freshnessLive {
		return fmt.Sprintf(" as soon as cluster %s is connected", s.GetCluster())
	}
	return ""
}

func (a *app) pauseCmd() *cobra.Command {
	var long time.Duration
	cmd := &cobra.Command{
		Use: "pause JOB", Short: "Let the agent decide nothing about a job for some time; the job keeps running", Args: args(1, 1),
		Long: `Let the agent decide nothing about a job for some time. The job keeps running, with the values that it has now, and is
restarted after failures as usual.`,
		Example: "  waterwheel decisions pause clicks --for 2h\n  waterwheel decisions resume clicks",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := jobName(args[0])
			if err != nil {
				return err
			}
			if long < minPause || long > maxPause {
				return usagef("--for %s: must be 1m to 720h, which is 30 days", long)
			}
			now := a.now()
			until := timestamppb.New(now.Add(long))
			resp, err := h.jobs.AnswerDecision(cmd.Context(), adminv1.AnswerDecisionRequest_builder{Tenant: h.tenant, Name: name, Answer: "pause", NotAfter: until}.Build())
			if err != nil {
				return err
			}
			say(cmd, "job/%s: decisions are paused until %s%s", name, moment(now, until), onceConnected(resp.GetJob()))
			return nil
		}),
	}
	cmd.Flags().DurationVar(&long, "for", 8*time.Hour, "how long, at most 720h")
	return cmd
}

func (a *app) resumeCmd() *cobra.Command {
	return &cobra.Command{
		Use: "resume JOB", Short: "Let the agent decide about a job again, after a pause", Args: args(1, 1),
		Example: "  waterwheel decisions resume clicks",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := jobName(args[0])
			if err != nil {
				return err
			}
			if _, err := h.jobs.AnswerDecision(cmd.Context(), adminv1.AnswerDecisionRequest_builder{Tenant: h.tenant, Name: name, Answer: "resume"}.Build()); err != nil {
				return err
			}
			say(cmd, "job/%s: decisions are not paused", name)
			return nil
		}),
	}
}

// sayReplaced says beside the result of an apply which values that an agent chose end with it.
func sayReplaced(cmd *cobra.Command, resp *adminv1.ApplyJobResponse) {
	if resp.GetResult() != "configured" {
		return
	}
	for _, line := range replaced(resp.GetJob()) {
		cmd.PrintErrf("job/%s: %s\n", resp.GetJob().GetMetadata().GetName(), oneLine(line))
	}
}

// replaced says which values that an agent chose end with the spec that a job has now.
func replaced(j *flinkv1.Job) []string {
	job, _ := wire.JobFromProto(j)
	before, said := job.Spec, wire.StatusFromProto(job.UID, j.GetStatus())
	for _, o := range said.Overrides {
		before = before.With(o.Field, o.Spec)
	}
	return flink.ReplacedValues(before, job.Spec, said)
}
