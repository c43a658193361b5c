package admin

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/store"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// advise leaves in a status only commands that the hub accepts now, and adds those that an agent cannot know. An agent advises
// restarts without knowing that its job moves or is deleted, or that its cluster was removed.
func (s *service) advise(view *store.View, job store.Job, holder store.Cluster, p *flinkv1.JobStatus) {
	removed := p.GetFreshness() == Frozen
	blocked := s.blocked(view, job)
	restarts := blocked == "" && (job.AwaitsTarget() || !job.Moving() && !job.Deleting && !removed)
	current := func(text string) string {
		if text = withName(text, job.Name); restarts {
			return text
		}

		return withoutRestarts(text)
	}
	past := func(text string) string { return withoutRestarts(withName(text, job.Name)) }
	for _, c := range p.GetConditions() {
		c.SetMessage(current(c.GetMessage()))
	}
	for _, t := range p.GetTransitions() {
		t.SetMessage(past(t.GetMessage()))
	}
	for _, h := range p.GetHomes() {
		h.SetMessage(past(h.GetMessage()))
	}
	for _, m := range append([]*flinkv1.Move{p.GetMove(), p.GetTrial()}, p.GetEarlierMoves()...) {
		if m != nil {
			m.SetMessage(past(m.GetMessage()))
		}
	}
	if blocked != "" || !awaitsDecision(job, p) {
		p.ClearRefusedChange()
	}
	if blocked != "" {
		showBlocked(job, blocked, p)

		return
	}
	p.SetMessage(current(p.GetMessage()))
	if ways := append(waysOfChange(job, p), s.waysOut(view, job, holder, p.GetFreshness())...); len(ways) > 0 {
		p.SetMessage(strings.TrimRight(p.GetMessage(), ". ") + ". " + strings.Join(ways, ". "))
	}
}

// waysOut are the sentences that say what a person can do about a job that moves, or has no cluster.
func (s *service) waysOut(view *store.View, job store.Job, holder store.Cluster, freshness string) (ways []string) {
	m := job.Move
	if m == nil && freshness != Frozen {
		return nil
	}
	cancel := fmt.Sprintf("To end the move: `waterwheel move %s --cancel`", job.Name)
	elsewhere := fmt.Sprintf("To use another cluster: `waterwheel move %s --to CLUSTER`", job.Name)
	down := fmt.Sprintf("If %s is down: `waterwheel failover %[1]s --to CLUSTER --confirm-it-is-down`", holder.Name)
	switch {
	case job.Deleting:
		return nil
	case job.AwaitsTarget():
		target, _ := view.Cluster(m.To)
		if holder.UID == m.To && freshness == Stale {
			return []string{down}
		}
		if Freshness(target, s.cfg.Session(m.To), time.Now()) != Live {
			return []string{fmt.Sprintf("Cluster %s is not connected", target.Name), elsewhere}
		}
		if cmp.Or(m.Why, m.UnusableWhy) != "" {
			ways = append(corrections(job), elsewhere)
		}
		if len(ways) > 0 && m.CanBeCanceled() {
			ways = append(ways, cancel)
		}

		return ways
	case freshness == Frozen:
		return []string{elsewhere}
	case job.Moving() && m.Phase != move.Returning:
		ways = append(ways, cancel)
	}
	if freshness == Stale && m != nil && (job.Moving() || m.Phase == move.Starting) {
		ways = append(ways, down)
	}

	return ways
}

// corrections are the changes of a job that can unblock its failover.
func corrections(job store.Job) []string {
	ways := []string{"To correct the spec: `waterwheel apply -f FILE`"}
	if job.Generation > 1 {
		ways = append(ways, fmt.Sprintf("To use an earlier version: `waterwheel rollback %s --to GENERATION`", job.Name))
	}

	return append(ways,
		fmt.Sprintf("To try again: `waterwheel restart %s`, from another snapshot: `waterwheel restart %[1]s --from PATH`, without state: `waterwheel restart %[1]s --empty`", job.Name),
		fmt.Sprintf("To give the job up: `waterwheel delete job %s`", job.Name))
}

// withName completes the restarts that an agent advises without the job's name.
func withName(text, job string) string {
	if !strings.Contains(text, "restart`") {
		return text
	}
	command := "`waterwheel restart " + job + "`"

	return strings.NewReplacer("`restart`", command, "`waterwheel restart`", command).Replace(text)
}

var clause = regexp.MustCompile(`(?s).+?([.;] |$)`)

// withoutRestarts is a message without the clauses that advise a restart.
func withoutRestarts(text string) string {
	const command = "`waterwheel restart "
	if !strings.Contains(text, command) {
		return text
	}

	return strings.TrimRight(clause.ReplaceAllStringFunc(text, func(c string) string {
		if strings.Contains(c, command) {
			return ""
		}

		return c
	}), ".; ")
}
