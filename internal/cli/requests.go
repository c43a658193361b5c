package cli

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// describedRequests is how many closed requests describe shows.
const describedRequests = 5

func requestsThat(j *flinkv1.Job, match func(*flinkv1.JobRequest) bool) []*flinkv1.JobRequest {
	return slices.DeleteFunc(slices.Clone(j.GetStatus().GetRequests()), func(r *flinkv1.JobRequest) bool { return !match(r) })
}

func requestsNamed(j *flinkv1.Job, ids []string) []*flinkv1.JobRequest {
	return requestsThat(j, func(r *flinkv1.JobRequest) bool { return slices.Contains(ids, r.GetId()) })
}

// pendingRequests are those that can still act.
func pendingRequests(j *flinkv1.Job) []*flinkv1.JobRequest {
	return requestsThat(j, func(r *flinkv1.JobRequest) bool { return r.GetOpen() || r.GetUnconfirmed() })
}

// requestLines has a line for each request that can still act. context is that flag of this command; empty: it has none.
func requestLines(j *flinkv1.Job, context string) (lines []string) {
	for _, r := range pendingRequests(j) {
		lines = append(lines, withFlag(oneLine(r.GetMessage()), "--context", context))
	}
	return lines
}

// inContext is a sentence of the hub on one line, with commands that address the same hub as this one.
func inContext(cmd *cobra.Command, text string) string {
	context, _ := cmd.Flags().GetString("context") // empty without that flag
	return withFlag(oneLine(text), "--context", context)
}

func (p *sheet) requests(j *flinkv1.Job) {
	if len(j.GetStatus().GetRequests()) == 0 {
		return
	}
	p.section("Requests, newest last")
	closed := requestsThat(j, func(r *flinkv1.JobRequest) bool { return !r.GetOpen() })
	omitted := closed[:max(0, len(closed)-describedRequests)]
	t := newTable("REQUEST", "AGO", "BY", "OUTCOME", "TO")
	for _, r := range requestsThat(j, func(r *flinkv1.JobRequest) bool { return !slices.Contains(omitted, r) }) {
		t.add(plain(r.GetId()), plain(age(p.now, r.GetAt())), plain(caller(r.GetBy())), plain(r.GetOutcome()), plain(r.GetAsks()))
	}
	_ = t.write(p, false) // a Buffer takes everything
	for _, line := range requestLines(j, "") {
		fmt.Fprintln(p, line)
	}
}
