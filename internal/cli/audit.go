package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/waterwheel-io/waterwheel/internal/manifest"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// auditPage is how many records one call asks for at most.
const auditPage = 500

// auditFlags are the flags of the audit command.
type auditFlags struct {
	all                    bool
	by, since, until, page string
	limit                  int32
	form                   output
}

func (a *app) auditCmd() *cobra.Command {
	var f auditFlags
	cmd := &cobra.Command{
		Use: "audit [JOB]", Short: "Show who changed what, and when", Args: args(0, 1),
		Long: `Show who changed what in a tenant and its clusters, newest first. With --all-tenants, show the whole hub: all tenants, clusters and access.

The hub keeps its last 1,000,000 changes, and 100,000 earlier ones of each tenant. Reads and refused requests are not in the log.`,
		Example: "  waterwheel audit clicks\n  waterwheel audit --tenant acme --by ann --since 7d\n  waterwheel audit --all-tenants --since 2030-01-01 --limit 0 -o json > audit.jsonl",
		RunE: func(cmd *cobra.Command, args []string) error {
			req, err := f.request(a, args)
			if err != nil {
				return err
			}
			return a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
				if !f.all {
					req.SetTenant(orDefault(h.tenant))
				}
				return h.showAudit(cmd, req, f)
			})(cmd, args)
		},
	}
	flags := cmd.Flags()
	flags.BoolVar(&f.all, "all-tenants", false, "the whole hub instead of one tenant")
	flags.StringVar(&f.by, "by", "", "only changes by this person or token, as the column BY shows it, or by its last part")
	flags.StringVar(&f.since, "since", "", "only changes since a time: 90m, 7d, 2030-01-31 (UTC) or 2030-01-31T08:00:00+01:00")
	flags.StringVar(&f.until, "until", "", "only changes before a time, written as for --since")
	flags.Int32Var(&f.limit, "limit", 50, "how many records to show; 0: all")
	flags.StringVar(&f.page, "page", "", "continue where an earlier call ended; that call prints the value")
	flags.StringVarP((*string)(&f.form), "output", "o", "", "json, with one record on each line")
	return cmd
}

func (f auditFlags) request(a *app, args []string) (*adminv1.ListAuditRecordsRequest, error) {
	switch {
	case f.form != "" && f.form != asJSON:
		return nil, usagef("-o %s: must be json, which prints one record in each line", f.form)
	case f.limit < 0:
		return nil, usagef("--limit %d: must be positive, or 0 for all", f.limit)
	case f.all && a.tenant != "":
		return nil, usagef("use either --all-tenants or --tenant")
	}
	req := adminv1.ListAuditRecordsRequest_builder{Who: f.by, PageToken: f.page}
	var err error
	if req.Since, err = pastTime("--since", f.since, a.now()); err != nil {
		return nil, err
	}
	if req.Until, err = pastTime("--until", f.until, a.now()); err != nil {
		return nil, err
	}
	if len(args) > 0 {
		req.Job, err = jobName(args[0])
	}
	return req.Build(), err
}

// pastTime reads an age, a date or a time; nil: the text is empty.
func pastTime(flag, text string, now time.Time) (at *timestamppb.Timestamp, err error) {
	if text == "" {
		return at, nil
	}
	if days, err := strconv.ParseUint(strings.TrimSuffix(text, "d"), 10, 16); err == nil && strings.HasSuffix(text, "d") {
		return timestamppb.New(now.AddDate(0, 0, -int(days))), nil
	}
	if d, err := time.ParseDuration(text); err == nil && d >= 0 {
		return timestamppb.New(now.Add(-d)), nil
	}
	for _, layout := range []string{time.RFC3339, time.DateOnly} {
		if t, err := time.Parse(layout, text); err == nil {
			return timestamppb.New(t), nil
		}
	}
	return nil, usagef("%s %q: must be an age such as 90m or 7d, a date such as 2030-01-31, or a time such as 2030-01-31T08:00:00Z", flag, text)
}

// showAudit writes each page as it comes, so that a long log needs no memory.
func (h *hub) showAudit(cmd *cobra.Command, req *adminv1.ListAuditRecordsRequest, f auditFlags) error {
	t := newTable("TIME", "BY", "ACTION", "OBJECT", "DETAIL")
	var shown int32
	for more := true; more; more = req.GetPageToken() != "" && (f.limit == 0 || shown < f.limit) {
		req.SetPageSize(auditPage)
		if f.limit > 0 {
			req.SetPageSize(min(auditPage, f.limit-shown))
		}
		resp, err := h.audit.ListAuditRecords(cmd.Context(), req)
		if err != nil {
			return h.tooOld(err, "the audit log")
		}
		if f.form == asJSON {
			err = writeAuditLines(cmd.OutOrStdout(), resp.GetItems())
		} else {
			err = writeAuditRows(cmd.OutOrStdout(), t, resp.GetItems(), shown == 0)
		}
		if err != nil {
			return fmt.Errorf("write the audit log: %w", err)
		}
		shown += int32(min(len(resp.GetItems()), auditPage))
		req.SetPageToken(resp.GetNextPageToken())
	}
	switch token := req.GetPageToken(); {
	case token != "":
		fmt.Fprintf(cmd.ErrOrStderr(), "For older records, repeat the command with --page %s, or with --limit 0.\n", oneLine(token))
	case shown == 0 && f.all:
		fmt.Fprintln(cmd.ErrOrStderr(), "No records match.")
	case shown == 0:
		fmt.Fprintf(cmd.ErrOrStderr(), "No records of tenant %s match.\n", req.GetTenant())
	}
	return nil
}

func writeAuditLines(w io.Writer, records []*adminv1.AuditRecord) error {
	var b bytes.Buffer
	for _, r := range records {
		if err := json.Compact(&b, manifest.JSON(r)); err != nil {
			return err
		}
		b.WriteByte('\n')
	}
	_, err := w.Write(b.Bytes())
	return err
}

// actionNames are the manual's words for verbs that the log stores, and -o json prints, under their released names.
var actionNames = map[string]string{
	"job.rescue": "job.failover", "cluster.fail-over": "cluster.failover", "job.watch": "job.witness", "job.try": "job.check-move",
}

func writeAuditRows(w io.Writer, t *table, records []*adminv1.AuditRecord, header bool) error {
	t.rows = nil
	for _, r := range records {
		t.add(plain(r.GetAt().AsTime().Format(time.RFC3339)), plain(caller(r.GetWho())), plain(orElse(actionNames[r.GetVerb()], r.GetVerb())), plain(r.GetObject()), plain(r.GetDetail()))
	}
	if header && len(records) > 0 {
		return t.write(w, false)
	}
	var b bytes.Buffer
	for _, row := range t.rows {
		t.line(&b, row, false)
	}
	_, err := w.Write(b.Bytes())
	return err
}
