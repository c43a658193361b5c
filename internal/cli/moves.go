package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/waterwheel-io/waterwheel/flink/move"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// movedJobs are the jobs that move or have moved, the last one first. name empty: of the whole tenant.
func (h *hub) movedJobs(ctx context.Context, name string, s selection) ([]*flinkv1.Job, error) {
	if name != "" {
		j, err := h.job(ctx, name)
		return []*flinkv1.Job{j}, err
	}
	jobs, err := h.selected(ctx, s)
	jobs = slices.DeleteFunc(jobs, func(j *flinkv1.Job) bool { return !j.GetStatus().HasMove() })
	slices.SortStableFunc(jobs, func(a, b *flinkv1.Job) int {
		return b.GetStatus().GetMove().GetBeganAt().AsTime().Compare(a.GetStatus().GetMove().GetBeganAt().AsTime())
	})
	return jobs, err
}

func (a *app) moveTable(jobs []*flinkv1.Job) *table {
	t := newTable("JOB", "FROM", "TO", "PHASE", "BEGAN", "DOWN", "KIND", "MESSAGE")
	for _, j := range jobs {
		m := j.GetStatus().GetMove()
		phase := cell{text: m.GetPhase()}
		switch move.Phase(m.GetPhase()) {
		case move.Moved:
			phase.colour = green
		case move.Failed:
			phase.colour = red
		default:
			phase.colour = yellow
		}
		t.add(plain(j.GetMetadata().GetName()), plain(m.GetFrom()), plain(m.GetTo()), phase, aging(age(a.now(), m.GetBeganAt())),
			plain(downtime(m, "≤")), plain(kindOfMove(m)), plain(m.GetMessage()))
	}
	return t
}

// took is a time for people; empty: it is not known.
func took(d *durationpb.Duration) string {
	switch v := d.AsDuration(); {
	case d == nil || v <= 0:
		return ""
	case v >= time.Minute:
		return v.Round(time.Second).String()
	default:
		return v.Round(100 * time.Millisecond).String()
	}
}

// moves describes the way of a job between clusters.
func (p *sheet) moves(j *flinkv1.Job) {
	s := j.GetStatus()
	p.field("Job", "%s", j.GetMetadata().GetName())
	p.field("Cluster", "%s", s.GetCluster())
	if !s.HasMove() {
		p.field("Moves", "none")
		return
	}
	all := append([]*flinkv1.Move{s.GetMove()}, reversed(s.GetEarlierMoves())...)
	for _, m := range all {
		p.section(fmt.Sprintf("%s from %s to %s", kindOfMove(m), m.GetFrom(), m.GetTo()))
		p.field("Phase", "%s %s", m.GetPhase(), p.at(m.GetSince()))
		p.field("Message", "%s", m.GetMessage())
		p.field("Asked by", "%s", m.GetBy())
		p.field("Snapshot", "%s", m.GetSnapshot())
		if m.HasSnapshotAt() {
			p.field("Completed", "%s; what the job did after it is done again", p.at(m.GetSnapshotAt()))
		}
		p.field("Down for", "%s", downtime(m, "at most "))
		for i, step := range m.GetSteps() {
			line := fmt.Sprintf("  %s  %-10s", step.GetAt().AsTime().Local().Format("15:04:05.0"), step.GetPhase())
			if i+1 < len(m.GetSteps()) {
				line += "  " + took(durationpb.New(m.GetSteps()[i+1].GetAt().AsTime().Sub(step.GetAt().AsTime())))
			}
			fmt.Fprintln(p, strings.TrimRight(line, " "))
		}
	}
}

func reversed[T any](in []T) []T {
	out := slices.Clone(in)
	slices.Reverse(out)
	return out
}

// tryMove has a cluster check whether it can take a job over, and says what the move would mean.
func (h *hub) tryMove(cmd *cobra.Command, name, to string, timeout time.Duration) error {
	resp, err := h.jobs.MoveJob(cmd.Context(), adminv1.MoveJobRequest_builder{Tenant: h.tenant, Name: name, Cluster: to, DryRun: true}.Build())
	if err != nil {
		return err
	}
	cmd.PrintErrf("%s starts Flink and checks the program and the state; job/%s keeps running\n", to, name)
	home, err := h.checked(cmd.Context(), name, to, timeout)
	if err != nil {
		return err
	}
	p := resp.GetPreview()
	if !home.GetReady() {
		return exitf(ExitError, "job/%s cannot move to %s: %s", name, to, oneLine(orElse(home.GetMessage(), "the cluster did not say why")))
	}
	say(cmd, "job/%s can move to %s (checked in %s)", name, to, took(home.GetTook()))
	if n := p.GetStateBytes(); n > 0 {
		say(cmd, "State: %s", Bytes(n))
	}
	say(cmd, "Outage: %s", cmp.Or(about(p.GetOutage()), "not known yet; usually a few seconds"))
	for _, line := range p.GetEffects() {
		say(cmd, "%s", oneLine(line))
	}
	return nil
}

func about(d *durationpb.Duration) string {
	if text := took(d); text != "" {
		return "about " + text + ", as at its last change"
	}
	return ""
}

// checked waits until a cluster has said whether it can take a job over, and has cleaned up.
func (h *hub) checked(ctx context.Context, name, cluster string, timeout time.Duration) (*flinkv1.Home, error) {
	var home *flinkv1.Home
	began := time.Now().Add(-time.Minute) // clocks differ
	done := goal{text: "to be checked", met: func(j *flinkv1.Job) bool {
		if j.GetStatus().HasTrial() {
			return false
		}
		for _, o := range j.GetStatus().GetHomes() {
			if o.GetCluster() == cluster && o.GetCheckedAt().AsTime().After(began) {
				home = o
			}
		}
		return home != nil
	}}
	return home, h.await(ctx, name, done, timeout)
}
