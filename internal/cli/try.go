package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"connectrpc.com/connect/v2"
	"github.com/spf13/cobra"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/trial"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

type tryOptions struct {
	files                  []string
	job, table, form, save string
	rows                   int32
	time                   time.Duration
}

func (a *app) tryCmd() *cobra.Command {
	var o tryOptions
	cmd := &cobra.Command{
		Use: "try [QUERY] -f FILE", Short: "Show the rows that a job's SQL would write, or query its tables", Args: args(0, 1),
		Long: `Show the rows that a job's SQL would write, or query its tables. The job need not exist.

The statements run in the job's cluster, on the real sources and without the job's state. They write to no sink, and commit no
offset. The first try starts a Flink, which stays for the next ones. The cluster's owner has to allow it, with inspect.rows of the agent.

A try ends when its tables are full, after its time, or with Ctrl-C. Rows go to standard output, and all else to standard error.`,
		Example: `  waterwheel try -f job.yaml
  waterwheel try "SELECT * FROM orders WHERE amount > 1000" -f job.yaml -o csv
  waterwheel try -f job.yaml --save tests/costly/today`,
		RunE: func(cmd *cobra.Command, args []string) error {
			query := strings.Join(args, "")
			if err := o.validate(len(args) > 0 && strings.TrimSpace(query) == ""); err != nil {
				return err
			}
			return a.withManifests(cmd, args, o.files, func(h *hub, docs []document) error { return h.try(cmd, docs, query, o) })
		},
	}
	f := cmd.Flags()
	f.StringArrayVarP(&o.files, "filename", "f", nil, "file, directory, or - for stdin; can be repeated")
	f.StringVar(&o.job, "job", "", "the `name` of the job, if the files have several with SQL")
	f.StringVar(&o.table, "table", "", "show only the table with this `name`")
	f.StringVarP(&o.form, "output", "o", "", "json or csv")
	f.StringVar(&o.save, "save", "", "write the rows of the sources to this `directory`, as the input of waterwheel test")
	f.Int32Var(&o.rows, "rows", trial.DefaultRows, fmt.Sprintf("most rows of each table, up to %d", trial.MaxRows))
	f.DurationVar(&o.time, "for", trial.DefaultTime, fmt.Sprintf("how long the statements may run, up to %.0fm", trial.MaxTime.Minutes()))
	return cmd
}

func (o tryOptions) validate(hasEmptyQuery bool) error {
	switch {
	case hasEmptyQuery:
		return usagef("the query is empty: write a SELECT, or leave it out to try the job's INSERTs")
	case !slices.Contains([]string{"", "json", "csv"}, o.form):
		return usagef("-o %s: must be json or csv", o.form)
	case o.form != "" && o.save != "":
		return usagef("use either -o or --save: the rows go to standard output, or into files")
	case o.rows < 1 || o.rows > trial.MaxRows:
		return usagef("--rows %d: must be between 1 and %d", o.rows, trial.MaxRows)
	case o.time < time.Second || o.time > trial.MaxTime:
		return usagef("--for %s: must be between 1s and %.0fm", o.time, trial.MaxTime.Minutes())
	}
	return nil
}

// documentOf is the manifest to try.
func (o tryOptions) documentOf(docs []document) (document, error) {
	var names []string
	var found []document
	for _, d := range docs {
		name := d.Value.GetMetadata().GetName()
		names = append(names, name)
		if name == o.job || o.job == "" && (len(docs) == 1 || d.Value.GetSpec().GetSql() != "") {
			found = append(found, d)
		}
	}
	switch {
	case len(found) == 1:
		return found[0], nil
	case o.job != "":
		return document{}, usagef("--job %s: must name one of the jobs in the files: %s", o.job, strings.Join(names, ", "))
	}
	return document{}, usagef("the files have %d jobs with SQL, and a try takes one. Choose it with --job: %s", len(found), strings.Join(names, ", "))
}

func (h *hub) try(cmd *cobra.Command, docs []document, query string, o tryOptions) error {
	d, err := o.documentOf(docs)
	if err != nil {
		return err
	}
	if err := h.supply(cmd, []document{d}); err != nil {
		return err
	}
	req := adminv1.TryJobRequest_builder{Job: d.Value, Query: query, Sources: o.save != "", Rows: o.rows, Time: durationpb.New(o.time)}.Build()
	if d.Value.GetSpec().GetMaxDelay() != "" {
		fmt.Fprintln(cmd.ErrOrStderr(), "note: a try runs without spec.maxDelay, so it shows more updates than the job writes")
	}
	warnOfSQL(d, func(warning string) { cmd.PrintErrln(warning) })
	for _, warning := range flink.SQLWarnings(query) {
		cmd.PrintErrln("warning: " + strings.Replace(warning, "spec.sql", "query", 1))
	}
	screen := newTryScreen(cmd, o)
	last, err := h.followTry(cmd.Context(), req, screen.update)
	screen.clear()
	if err != nil && cmd.Context().Err() == nil {
		return h.tryFailure(cmd.Context(), d, err)
	}
	return cmp.Or(o.deliver(cmd, last), cmd.Context().Err()) // after Ctrl-C, the rows so far
}

// followTry returns the last progress, also with an error.
func (h *hub) followTry(ctx context.Context, req *adminv1.TryJobRequest, each func(*flinkv1.TryProgress) error) (last *flinkv1.TryProgress, _ error) {
	stream, err := h.tries.TryJob(ctx, req)
	if err != nil {
		return nil, err
	}
	defer stream.Close()
	for last.GetEnd() == "" {
		m, err := stream.Receive()
		if call, ok := errors.AsType[*connect.Error](err); errors.Is(err, io.EOF) || ok && last != nil && !isAnswer(call) {
			return last, exitf(ExitUnreachable, "the connection to the hub at %s has ended: run the command again", h.server)
		}
		if err == nil && m.HasProgress() {
			last = m.GetProgress()
			err = each(last)
		}
		if err != nil {
			return last, err
		}
	}
	return last, nil
}

func (h *hub) tryFailure(ctx context.Context, d document, err error) error {
	if isExit(err) {
		return err
	}
	if unknownCall(err) {
		return exitf(ExitError, "the hub at %s is too old to try SQL: upgrade it", h.server)
	}
	if call, ok := errors.AsType[*connect.Error](err); ok {
		if wrong := badFields(call); len(wrong) > 0 && slices.Contains([]string{"query", "table"}, wrong[0].GetField()) {
			return usagef("%s", faultLine(wrong[0]))
		}
	}
	return h.inTenant(d.Value.GetMetadata().GetTenant(), h.explain(ctx, h.refusedManifest(ctx, d, err)))
}
