package cli

import (
	"cmp"
	"context"
	"strings"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/waterwheel-io/waterwheel/internal/manifest"
	"github.com/waterwheel-io/waterwheel/internal/rows"
	"github.com/waterwheel-io/waterwheel/internal/sqlcases"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// jsonFlag gives a command -o json. message names what it prints then.
func jsonFlag(cmd *cobra.Command, form *output, message string) *cobra.Command {
	cmd.Flags().StringVarP((*string)(form), "output", "o", "", "json: print "+message)
	cmd.PreRunE = func(*cobra.Command, []string) error {
		if *form != asTable && *form != asJSON {
			return usagef("-o %s: must be json", *form)
		}
		return nil
	}
	return cmd
}

// besideJSON runs work whose text goes to standard error, and then prints its result, also after a failure.
func besideJSON(cmd *cobra.Command, form output, work func() error, result func(failure string) proto.Message) error {
	if form != asJSON {
		return work()
	}
	out := cmd.OutOrStdout()
	cmd.SetOut(cmd.ErrOrStderr())
	defer cmd.SetOut(out)
	err := work()
	_, unwritten := out.Write(manifest.JSON(result(errorText(err))))
	return cmp.Or(err, unwritten)
}

// whyOf is the part of a status that `why` tells of.
func whyOf(j *flinkv1.Job) *flinkv1.JobStatus {
	s := j.GetStatus()
	return flinkv1.JobStatus_builder{
		State: s.GetState(), Situation: s.GetSituation(), Cluster: s.GetCluster(), Freshness: s.GetFreshness(), AsOf: s.GetAsOf(),
		Summary: summaryOf(j), Verdict: s.GetVerdict(), RefusedChange: s.GetRefusedChange(), Findings: s.GetFindings(), Requests: pendingRequests(j),
	}.Build()
}

// loadsOf are the parts of jobs that `top` tells of. Those in other clusters are left out, unless cluster is empty.
func loadsOf(jobs []*flinkv1.Job, cluster string) (loads []*flinkv1.Job) {
	for _, j := range jobs {
		if m, s := j.GetMetadata(), j.GetStatus(); cluster == "" || s.GetCluster() == cluster {
			loads = append(loads, flinkv1.Job_builder{
				Metadata: flinkv1.Metadata_builder{Name: m.GetName(), Tenant: m.GetTenant()}.Build(),
				Status:   flinkv1.JobStatus_builder{State: s.GetState(), Cluster: s.GetCluster(), Freshness: s.GetFreshness(), Figures: s.GetFigures()}.Build(),
			}.Build())
		}
	}
	return loads
}

// description has all that `describe` reads.
func (h *hub) description(ctx context.Context, kind, name string) (proto.Message, error) {
	if kind == "clusters" {
		resp, err := h.clusters.GetCluster(ctx, adminv1.GetClusterRequest_builder{Name: name}.Build())
		if err != nil {
			return nil, err
		}
		jobs, err := h.allJobs(ctx, name)
		return adminv1.ClusterDescription_builder{Cluster: resp.GetCluster(), Jobs: jobs}.Build(), err
	}
	j, err := h.job(ctx, name)
	d := adminv1.JobDescription_builder{Job: j}
	if err != nil || kind == "moves" {
		return d.Build(), err
	}
	note := func(failure error) {
		if !unknownCall(failure) {
			err = cmp.Or(err, failure)
		}
	}
	var failure error
	d.Graph, failure = h.graphs.GetJobGraph(ctx, adminv1.GetJobGraphRequest_builder{Tenant: h.tenant, Name: name}.Build())
	note(failure)
	d.Figures, failure = h.jobs.GetJobFigures(ctx, adminv1.GetJobFiguresRequest_builder{Tenant: h.tenant, Name: name}.Build())
	note(failure)
	d.Timeline, failure = h.history.GetJobTimeline(ctx, adminv1.GetJobTimelineRequest_builder{Tenant: h.tenant, Name: name}.Build())
	note(failure)
	d.Failures, failure = h.history.ListJobFailures(ctx, adminv1.ListJobFailuresRequest_builder{Tenant: h.tenant, Name: name}.Build())
	note(failure)
	return d.Build(), err
}

// applyReport gathers what `apply -o json` prints. The methods of nil do nothing.
type applyReport struct{ jobs []*adminv1.AppliedJob }

func (r *applyReport) add(d document, resp *adminv1.ApplyJobResponse, err error) {
	if r == nil {
		return
	}
	m, result := d.Value.GetMetadata(), cmp.Or(resp.GetResult(), "refused")
	if isUnanswered(err) {
		result = "unknown"
	}
	r.jobs = append(r.jobs, adminv1.AppliedJob_builder{
		Tenant: m.GetTenant(), Name: m.GetName(), Result: result, Notes: resp.GetNotes(), Job: resp.GetJob(), Error: errorText(err),
	}.Build())
}

// addWait takes the end of the wait for a job. If the hub does not answer now, the job stays as it was applied.
func (r *applyReport) addWait(ctx context.Context, h *hub, applied *flinkv1.Job, failure error) {
	if r == nil {
		return
	}
	for _, entry := range r.jobs {
		if entry.GetJob() != applied {
			continue
		}
		entry.SetError(errorText(failure))
		if now, err := h.of(entry.GetTenant()).job(ctx, entry.GetName()); err == nil {
			entry.SetJob(now)
		}
	}
}

// testReport gathers what `test -o json` prints.
type testReport struct {
	cases    []*adminv1.TestedCase
	refusals []string // of whole jobs
}

func (r *testReport) add(job string, result sqlcases.Result) {
	c := adminv1.TestedCase_builder{Job: job, Directory: result.Dir, Verdict: result.Verdict, Details: result.Details}
	for _, d := range result.Differences {
		c.Differences = append(c.Differences, adminv1.TableDifference_builder{File: d.File, Missing: tableToProto(d.Missing), Unexpected: tableToProto(d.Unexpected)}.Build())
	}
	r.cases = append(r.cases, c.Build())
}

func (r *testReport) message(failure string) proto.Message {
	return adminv1.TestOutput_builder{Cases: r.cases, Error: strings.TrimSpace(strings.Join(append(r.refusals, failure), "\n"))}.Build()
}

func tableToProto(t rows.Table) *flinkv1.TriedTable {
	var p flinkv1.TriedTable_builder
	for _, c := range t.Columns {
		p.Columns = append(p.Columns, flinkv1.TriedColumn_builder{Name: c.Name, Type: c.Type}.Build())
	}
	for _, row := range t.Rows {
		values := new(structpb.ListValue)
		for _, text := range row {
			value := structpb.NewNullValue()
			if text != nil {
				value = structpb.NewStringValue(*text)
			}
			values.Values = append(values.Values, value)
		}
		p.Rows = append(p.Rows, values)
	}
	return p.Build()
}
