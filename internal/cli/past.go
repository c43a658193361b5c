package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/printable"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// entriesShown is how much of a timeline describe shows.
const entriesShown = 20

// past adds a job's timeline and failures. An older hub has neither.
func (p *sheet) past(ctx context.Context, h *hub, name string) error {
	failures, err := h.history.ListJobFailures(ctx, adminv1.ListJobFailuresRequest_builder{Tenant: h.tenant, Name: name}.Build())
	if unknownCall(err) {
		p.failures(adminv1.ListJobFailuresResponse_builder{NotKnown: "The hub is too old to keep failures."}.Build())
		return nil
	}
	if err != nil {
		return err
	}
	timeline, err := h.history.GetJobTimeline(ctx, adminv1.GetJobTimelineRequest_builder{Tenant: h.tenant, Name: name}.Build())
	if err != nil {
		return err
	}
	p.timeline(timeline.GetItems())
	p.failures(failures)
	return nil
}

func (p *sheet) timeline(entries []*adminv1.TimelineEntry) {
	p.section("Timeline, newest last")
	t := newTable("TIME", "AGO", "OUTCOME", "BY", "WHAT")
	for _, e := range slices.Backward(entries[:min(len(entries), entriesShown)]) {
		t.add(plain(e.GetAt().AsTime().Format(time.RFC3339)), plain(age(p.now, e.GetAt())), plain(e.GetOutcome()), plain(caller(e.GetBy())), plain(e.GetHeadline()))
	}
	_ = t.write(p, false) // a Buffer takes everything
	if more := len(entries) - entriesShown; more > 0 {
		fmt.Fprintf(p, "The console has %d earlier entries.\n", more)
	}
}

func (p *sheet) failures(resp *adminv1.ListJobFailuresResponse) {
	p.section("Failures, newest last")
	switch {
	case resp.GetNotKnown() != "":
		fmt.Fprintf(p, "Not known. %s\n", oneLine(resp.GetNotKnown()))
	case len(resp.GetItems()) == 0:
		fmt.Fprintf(p, "none since %s\n", p.at(resp.GetReportedSince()))
	}
	if resp.GetMore() {
		fmt.Fprintln(p, "Earlier causes are no longer kept.")
	}
	for i, g := range slices.Backward(resp.GetItems()) {
		when := p.at(g.GetLastAt())
		if g.GetCount() > 1 {
			when = fmt.Sprintf("first %s, last %s", p.at(g.GetFirstAt()), when)
		}
		fmt.Fprintf(p, "%s %s: %s, in generation %d, run t%d/r%d\n", whatFailed(g), howOften(g), when, g.GetGeneration(), g.GetTerm(), g.GetRun())
		p.quoteLines(saidIn(g, i == 0))
		if g.GetCause().GetWithheld() {
			fmt.Fprintln(p, "  The cluster's owner keeps the text and the stack trace in the cluster.")
		}
	}
}

func whatFailed(g *flinkv1.FailureGroup) string {
	origin := flink.FailureOrigin(g.GetOrigin())
	switch {
	case origin == flink.InTask:
		return "A task failed"
	case origin == flink.InProgram:
		return "The program failed"
	case g.GetExitCode() != 0:
		return fmt.Sprintf("A %s exited with code %d", oneLine(g.GetOrigin()), g.GetExitCode())
	}
	return fmt.Sprintf("A %s ended", oneLine(g.GetOrigin()))
}

func howOften(g *flinkv1.FailureGroup) string {
	text := fmt.Sprintf("%d times", g.GetCount())
	if g.GetCount() == 1 {
		text = "once"
	}
	if g.GetAtLeast() {
		return "at least " + text
	}
	return text
}

// saidIn is a group's exception, or with withStack its stack trace if it has one.
func saidIn(g *flinkv1.FailureGroup, withStack bool) string {
	if withStack && g.GetStackTrace() != "" {
		return g.GetStackTrace()
	}
	cause := flink.Cause{Class: g.GetCause().GetException(), Message: g.GetCause().GetText()}
	return cause.String()
}

// quoteLines sets a job's text apart from ours.
func (p *sheet) quoteLines(text string) {
	for line := range strings.Lines(text) {
		fmt.Fprintf(p, "  | %s\n", printable.Line(strings.TrimSuffix(line, "\n")))
	}
}
