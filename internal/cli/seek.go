package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// seeking is one seek command.
type seeking struct {
	*hub

	cmd               *cobra.Command
	name              string
	seek              flink.Seek
	shownTo           string // the offsets that the person has seen; empty: the request has the position as it was typed
	dry, shows, waits bool
	timeout           time.Duration
	wayBack           string // the snapshot from before the seek; empty: not known yet
}

func (a *app) seekCmd() *cobra.Command {
	var s seeking
	var to, skips []string
	var skipsFailing bool
	var most int32
	cmd := &cobra.Command{
		Use: "seek JOB --to POSITION | --skip RECORD | --skip-failing", Short: "Move a Kafka source or skip a record, and keep all other state", Args: args(1, 1),
		Long: `Move a Kafka source of a job, or leave single records out. The job can run, fail or be suspended. All its other state stays, so
totals lack the records that it skips, and count twice those that it reads again. The job remembers what it has skipped, and a
replay leaves that out too.

The command first shows, for each partition, from where to where the source goes. It then opens a request with those offsets,
which restarts the job and counts once. The snapshot from before stays for 7 days, and the command prints how to return to it.

With --skip-failing, a check gives each record after the newest snapshot to the job's formats and expressions, up to the first
step with state. The command lists the records that fail there, and skips just those. It needs a job with SQL, and finds no
failure of a sink.`,
		Example: `  waterwheel seek orders --skip payments:2:4711
  waterwheel seek orders --skip-failing --at-most 500 --dry-run
  waterwheel seek orders --to 2026-12-20T10:00:00Z --dry-run
  waterwheel seek orders --source payments --to 0:120,1:97`,
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) (err error) {
			if s.name, err = jobName(args[0]); err != nil {
				return err
			}
			s.hub, s.cmd, s.seek.To, s.seek.Skips = h, cmd, strings.Join(to, ","), strings.Join(skips, ",")
			if at, err := pastTime("--to", s.seek.To, a.now()); err == nil && at != nil && s.seek.To != "0" {
				s.seek.To = at.AsTime().Truncate(time.Millisecond).Format(time.RFC3339Nano)
			}
			if skipsFailing {
				s.seek.Failing = most
			}
			if err = s.checkFlags(skipsFailing, most, a.now()); err != nil {
				return err
			}
			if err = s.run(); unknownCall(err) {
				return exitf(ExitError, "the hub at %s is too old to seek: upgrade it", h.server)
			}
			return err
		}),
	}
	cmd.Flags().StringSliceVar(&to, "to", nil, "oldest, newest, a time, date or age such as 2h, or offsets as [TOPIC:]PARTITION:OFFSET")
	cmd.Flags().StringSliceVar(&skips, "skip", nil, "records to leave out, as [SOURCE/]TOPIC:PARTITION:OFFSETS such as orders:0:7+20-29; none forgets all skips")
	cmd.Flags().BoolVar(&skipsFailing, "skip-failing", false, "find the records that fail in a format or an expression of SQL, and leave them out")
	cmd.Flags().Int32Var(&most, "at-most", 100, "with --skip-failing: skip nothing if more records fail")
	cmd.Flags().StringVar(&s.seek.Source, "source", "", "with --to: the table, operator or topic, if the job has several sources of Kafka")
	cmd.Flags().BoolVar(&s.dry, "dry-run", false, "change nothing; only show what the seek would do")
	cmd.Flags().BoolVar(&s.shows, "show", true, "first show what the seek does, which needs room for one more Flink")
	cmd.Flags().BoolVar(&s.waits, "wait", true, "wait until the job has saved a snapshot after the seek, and behind each skipped record")
	cmd.Flags().DurationVar(&s.timeout, "timeout", 10*time.Minute, "how long to wait for each of these two steps")
	return cmd
}

func (s *seeking) checkFlags(skipsFailing bool, most int32, now time.Time) error {
	ways := slices.DeleteFunc([]bool{s.seek.To != "", s.seek.Skips != "", skipsFailing}, func(isUsed bool) bool { return !isUsed })
	switch faults := s.seek.Faults(now); {
	case len(ways) != 1:
		return usagef("use one of --to, --skip and --skip-failing")
	case most < 1 || most > flink.MaxFailing:
		return usagef("--at-most %d: must be from 1 to %d", most, flink.MaxFailing)
	case !skipsFailing && s.cmd.Flags().Changed("at-most"):
		return usagef("--at-most is only for --skip-failing")
	case skipsFailing && (!s.shows || s.seek.Source != ""):
		return usagef("--skip-failing first lists the records of all sources, so it takes neither --show=false nor --source")
	case len(faults) > 0:
		return usagef("--%s %q: %s", faults[0].Field, faults[0].Value, faults[0].Remedy)
	case s.timeout <= 0:
		return usagef("--timeout %s: must be greater than 0", s.timeout)
	}
	return nil
}

func (s *seeking) run() error {
	if s.shows || s.dry {
		if err := s.show(); err != nil || s.dry {
			return err
		}
	}
	sent := s.seek
	sent.To = cmp.Or(s.shownTo, sent.To)
	resp, err := s.seeks.SeekJob(s.cmd.Context(), adminv1.SeekJobRequest_builder{Tenant: s.tenant, Name: s.name, Seek: wire.SeekToProto(sent)}.Build())
	if err != nil {
		return err
	}
	request := history.LastStart(wire.HistoryOf(resp.GetJob()))
	say(s.cmd, "job/%s is asked to %s, as request %s", s.name, s.seek, request.ID)
	s.sayReach(request.Seek)
	sayNotes(s.cmd, resp.GetNotes())
	if isSuspended := resp.GetJob().GetStatus().GetSummary().GetSuspended(); isSuspended {
		say(s.cmd, "It is suspended, and does that when it is resumed. Until then, `waterwheel withdraw %s` takes the request back.", s.name)
		s.sayWayBack(resp.GetJob().GetStatus().GetSnapshot().GetPath())
		return nil
	}
	if !s.waits {
		return nil
	}
	return s.poll(fmt.Sprintf("job/%s to get past request %s, which still counts", s.name, request.ID), func() (bool, error) {
		j, err := s.job(s.cmd.Context(), s.name)
		if err != nil {
			return false, err
		}
		return s.tellOutcome(j, history.Find(wire.HistoryOf(j), request.ID))
	})
}

// sayReach tells where a request can do more than the command has named or shown.
func (s *seeking) sayReach(request flink.Seek) {
	_, isTime := s.seek.Time()
	switch {
	case s.shownTo != "":
		say(s.cmd, "The request has the offsets above, so records that come later count.")
	case isTime || s.seek.To == flink.SeekNewest:
		say(s.cmd, "The job asks Kafka for the offsets when it starts, so it can also skip records that come until then.")
	}
	if earlier := request.CountSkips() - s.seek.CountSkips(); earlier > 0 {
		say(s.cmd, "It still skips the %s of earlier requests.", countRecords(earlier))
	}
}

func (s *seeking) show() error {
	var check *flinkv1.SpecCheck
	err := s.poll("the positions of job/"+s.name, func() (bool, error) {
		req := adminv1.ShowSeekRequest_builder{Tenant: s.tenant, Name: s.name, Seek: wire.SeekToProto(s.seek), Id: check.GetId()}
		resp, err := s.seeks.ShowSeek(s.cmd.Context(), req.Build())
		if err != nil {
			return check == nil, err
		}
		if check == nil {
			s.cmd.PrintErrf("Reading the positions of job/%s in its cluster\n", s.name)
		}
		check = resp.GetCheck()
		return check.GetDone(), nil
	})
	if err != nil {
		return err
	}
	if !check.GetPassed() {
		return exitf(ExitUsage, "job/%s: %s", s.name, oneLine(check.GetMessage()))
	}
	isSearch := s.seek.Failing > 0
	if isSearch {
		if err := s.takeFailing(check.GetShown()); err != nil {
			return err
		}
	}
	say(s.cmd, "job/%s would %s", s.name, s.seek)
	for line := range strings.Lines(check.GetReport()) {
		say(s.cmd, "  %s", oneLine(strings.TrimSpace(line)))
	}
	if isSearch {
		say(s.cmd, "  To skip: %s", s.seek.Skips)
	}
	if s.seek.To != "" {
		if faults := (flink.Seek{To: check.GetShown()}).Faults(time.Now()); len(faults) == 0 {
			s.shownTo = check.GetShown()
		}
		say(s.cmd, "  These are the positions in its last reported snapshot. A running job can be further by now.")
		say(s.cmd, "  All other state stays, and rows behind the watermark are late.")
	}
	return nil
}

// takeFailing turns the command into a skip of the records that its check has found.
func (s *seeking) takeFailing(places string) error {
	found := flink.Seek{Skips: places}
	if count := found.CountSkips(); count < 1 || count > int64(s.seek.Failing) || strings.HasPrefix(places, flink.SkipNone+",") {
		return exitf(ExitError, "job/%s: the list of the records that fail has not arrived. It is longer than %d bytes, or the cluster's owner keeps "+
			"such texts in the cluster. Skip single records with --skip", s.name, flink.MaxSkipText)
	}
	s.seek = found
	return nil
}

func (s *seeking) sayWayBack(snapshot string) {
	if snapshot != "" {
		back := fmt.Sprintf("`waterwheel restart %s --from %s --tenant %s`", s.name, flink.ShellWord(snapshot), flink.ShellWord(s.tenant))
		say(s.cmd, "To return to the state from before the seek: %s", inContext(s.cmd, back))
	}
}

// poll asks until there is an answer. It goes on while the hub is away.
func (s *seeking) poll(what string, ask func() (isOver bool, err error)) error {
	ctx := s.cmd.Context()
	for deadline := time.Now().Add(s.timeout); time.Now().Before(deadline); {
		if isOver, err := ask(); isOver || err != nil && !passing(err) {
			return err
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(checkPollEvery):
		}
	}
	return exitf(ExitTimeout, "timed out after %s waiting for %s", s.timeout, what)
}
