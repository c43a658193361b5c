package cli

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/manifest"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func (a *app) topCmd() *cobra.Command {
	var form output
	jobs := &cobra.Command{
		Use: "jobs", Short: "Show what jobs do now, the busiest first", Args: args(0, 0),
		Long: `Show what jobs do now, the busiest first.

  RECORDS/S  records that the sources read
  LAG        records that wait in front of the sources, if the source tells; ≥ marks a lower bound
  BEHIND     age of the oldest of them
  BUSY       of the busiest subtask
  BLOCKED    back pressure: of the subtask that waits longest for those after it
  HEAP, CPU  of the fullest and of the busiest TaskManager
  RESTARTS   since the JobManager has the job`,
		Example: "  waterwheel top jobs --tenant acme",
		RunE: a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
			all, err := h.allJobs(cmd.Context(), "")
			if err != nil {
				return err
			}
			busiestFirst := a.topJobs(all)
			if form == asJSON {
				_, err = cmd.OutOrStdout().Write(manifest.ListJSON(loadsOf(all, "")))
				return err
			}
			return busiestFirst.write(cmd.OutOrStdout(), a.colour(cmd.OutOrStdout()))
		}),
	}
	clusters := &cobra.Command{
		Use: "clusters", Short: "Show the load of the clusters by the jobs of the tenant", Args: args(0, 0),
		Example: "  waterwheel top clusters --tenant acme",
		RunE: a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
			resp, err := h.clusters.ListClusters(cmd.Context(), new(adminv1.ListClustersRequest))
			if err != nil {
				return err
			}
			all, err := h.allJobs(cmd.Context(), "")
			if err != nil {
				return err
			}
			if form == asJSON {
				var items []*adminv1.ClusterDescription
				for _, c := range resp.GetItems() {
					items = append(items, adminv1.ClusterDescription_builder{Cluster: c, Jobs: loadsOf(all, c.GetName())}.Build())
				}
				_, err = cmd.OutOrStdout().Write(manifest.ListJSON(items))
				return err
			}
			return a.topClusters(resp.GetItems(), all).write(cmd.OutOrStdout(), a.colour(cmd.OutOrStdout()))
		}),
	}
	return group("top", "Show rates, lag and load of jobs and clusters",
		"  waterwheel top jobs\n  waterwheel top clusters",
		jsonFlag(jobs, &form, "each job with its figures"), jsonFlag(clusters, &form, "a ClusterDescription for each cluster"))
}

func (a *app) topJobs(all []*flinkv1.Job) *table {
	slices.SortStableFunc(all, func(x, y *flinkv1.Job) int {
		return cmp.Compare(y.GetStatus().GetFigures().GetBusy(), x.GetStatus().GetFigures().GetBusy())
	})
	t := newTable("NAME", "STATE", "RECORDS/S", "LAG", "BEHIND", "BUSY", "BLOCKED", "HEAP", "CPU", "CHECKPOINT", "RESTARTS", "CLUSTER")
	for _, j := range all {
		s := j.GetStatus()
		f := figuresOf(j)
		t.add(plain(j.GetMetadata().GetName()), stateCell(s), plain(short(f.Records)), plain(bound(short(f.Lag), f.LagAtLeast)),
			plain(bound(behind(f.LagSeconds), f.LagAtLeast)), share(f.Busy, 0.9), share(f.BackPressure, 0.5),
			share(f.Heap, 0.95), plain(percent(f.CPU)), plain(seconds(f.CheckpointTook)), plain(short(f.Restarts)), plain(s.GetCluster()))
	}
	return t
}

func (a *app) topClusters(clusters []*adminv1.Cluster, all []*flinkv1.Job) *table {
	t := newTable("NAME", "JOBS", "RECORDS/S", "LAG", "BUSIEST", "MEMORY")
	for _, c := range clusters {
		jobs, records, lag, busy, atLeast := 0, -1.0, -1.0, -1.0, false
		for _, j := range all {
			if j.GetStatus().GetCluster() != c.GetName() {
				continue
			}
			jobs++
			f := figuresOf(j)
			records, lag, busy, atLeast = plus(records, f.Records), plus(lag, f.Lag), max(busy, f.Busy), atLeast || f.LagAtLeast
		}
		t.add(plain(c.GetName()), plain(fmt.Sprint(jobs)), plain(short(records)), plain(bound(short(lag), atLeast)), share(busy, 0.9), plain(memory(c)))
	}
	return t
}

func figuresOf(j *flinkv1.Job) flink.Figures {
	if !j.GetStatus().HasFigures() {
		return flink.Unmeasured(time.Time{})
	}
	return wire.FiguresFromProto(j.GetStatus().GetFigures())
}

// bound marks a number that is only a lower bound.
func bound(text string, atLeast bool) string {
	if atLeast && text != "" {
		return "≥" + text
	}
	return text
}

// behind is a lag in whole seconds.
func behind(v float64) string {
	if v < 0 {
		return ""
	}
	return (time.Duration(v) * time.Second).String()
}

// plus adds figures of which a negative one is not known.
func plus(sum, v float64) float64 {
	if v < 0 {
		return sum
	}
	return max(sum, 0) + v
}

// short is a number for people: 1234567 is 1.2M. Nothing for one that is not known.
func short(v float64) string {
	switch {
	case v < 0 || math.IsNaN(v):
		return ""
	case v >= 1e9:
		return fmt.Sprintf("%.1fG", v/1e9)
	case v >= 1e6:
		return fmt.Sprintf("%.1fM", v/1e6)
	case v >= 1e4:
		return fmt.Sprintf("%.1fk", v/1e3)
	}
	return fmt.Sprintf("%.0f", v)
}

func percent(v float64) string {
	if v < 0 {
		return ""
	}
	return fmt.Sprintf("%.0f%%", 100*v)
}

// share is a part of a whole, and a warning from a limit on.
func share(v, limit float64) cell {
	c := plain(percent(v))
	if v >= limit {
		c.colour = yellow
	}
	return c
}

func seconds(v float64) string {
	if v < 0 {
		return ""
	}
	return took(durationpb.New(time.Duration(v * float64(time.Second))))
}

// figures adds what a job did in the last hour, as small graphs.
func (p *sheet) figures(ctx context.Context, h *hub, j *flinkv1.Job) error {
	resp, err := h.jobs.GetJobFigures(ctx, adminv1.GetJobFiguresRequest_builder{Tenant: h.tenant, Name: j.GetMetadata().GetName()}.Build())
	if unknownCall(err) || err == nil && len(resp.GetHour()) == 0 {
		return nil
	}
	if err != nil {
		return err
	}
	p.section("Last hour")
	atLeast := slices.ContainsFunc(resp.GetHour(), (*flinkv1.Figures).GetLagAtLeast)
	lagSeconds := func(f *flinkv1.Figures) float64 { return wire.FiguresFromProto(f).LagSeconds }
	read := wire.AllFiguresFromProto(resp.GetHour(), resp.GetHourEventTime())
	whole := func(f *flinkv1.Figures) flink.Figures { return read[slices.Index(resp.GetHour(), f)] }
	for _, g := range []struct {
		name string
		of   func(*flinkv1.Figures) float64
		text func(float64) string
		full float64 // the height of the graph; 0: the greatest figure
	}{
		{"Records/s", (*flinkv1.Figures).GetRecords, short, 0},
		{"Lag", (*flinkv1.Figures).GetLag, func(v float64) string { return bound(short(v), atLeast) }, 0},
		{"Behind", lagSeconds, func(v float64) string { return bound(behind(v), atLeast) }, 0},
		{"Watermark delay", func(f *flinkv1.Figures) float64 { return whole(f).WatermarkDelay }, behind, 0},
		{"Late rows/min", func(f *flinkv1.Figures) float64 { return 60 * whole(f).LateRows }, short, 0},
		{"Busy", (*flinkv1.Figures).GetBusy, percent, 1},
		{"Blocked", (*flinkv1.Figures).GetBackPressure, percent, 1},
		{"Heap", (*flinkv1.Figures).GetHeap, percent, 1},
		{"Checkpoint", (*flinkv1.Figures).GetCheckpointTook, seconds, 0},
	} {
		low, high, line := graph(resp.GetHour(), p.now, g.of, g.full)
		if high >= 0 {
			p.field(g.name, "%s  %s to %s", line, g.text(low), g.text(high))
		}
	}
	return nil
}

// bars are the heights of a graph in a terminal.
const bars = "▁▂▃▄▅▆▇█"

// graph draws an hour in 30 signs. A minute of which nothing is known is a dot.
func graph(hour []*flinkv1.Figures, now time.Time, of func(*flinkv1.Figures) float64, full float64) (low, high float64, line string) {
	const signs, each = 30, 2 * time.Minute
	low, high = math.Inf(1), -1
	var at [signs]float64
	for i := range at {
		at[i] = -1
	}
	for _, f := range hour {
		v, i := of(f), signs-1-int(now.Sub(f.GetAt().AsTime())/each)
		if v < 0 || i < 0 || i >= signs {
			continue
		}
		at[i], low, high = max(at[i], v), min(low, v), max(high, v)
	}
	if full == 0 {
		full = high
	}
	var b strings.Builder
	for _, v := range at {
		switch {
		case v < 0:
			b.WriteRune('·')
		case full <= 0:
			b.WriteRune('▁')
		default:
			b.WriteRune([]rune(bars)[min(int(v/full*8), 7)])
		}
	}
	return low, high, b.String()
}
