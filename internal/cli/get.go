package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"connectrpc.com/connect/v2"
	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/manifest"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// pollEvery is how often a watched or awaited object is looked at.
const pollEvery = time.Second

// page is how many jobs are asked for at once.
const page = 500

// output is a value of -o.
type output string

const (
	asTable output = ""
	asWide  output = "wide"
	asJSON  output = "json"
	asYAML  output = "yaml"
	asName  output = "name"
)

func (o *output) check() error {
	if all := []output{asTable, asWide, asJSON, asYAML}; !slices.Contains(all, *o) {
		return usagef("-o %s: must be wide, json or yaml", *o)
	}
	return nil
}

// one writes a single message for machines.
func (o *output) one(w io.Writer, m proto.Message) error {
	text := manifest.JSON(m)
	if *o == asYAML {
		text = manifest.YAML(m)
	}
	_, err := w.Write(text)
	return err
}

// getter is one verb get under way.
type getter struct {
	*app
	hub   *hub
	out   io.Writer
	form  output
	kind  string // jobs, clusters, tenants or moves
	name  string // empty: all
	among selection

	// Of a watch only:
	errs io.Writer
	jobs *mirror
	last []proto.Message // what was there at the last look
	away bool            // the hub does not answer since, and that was said
}

func (a *app) getCmd() *cobra.Command {
	g := getter{app: a, jobs: new(mirror)}
	var watch, deleted bool
	cmd := &cobra.Command{
		Use: "get jobs|clusters|tenants|moves [NAME]", Short: "List jobs, clusters, tenants or moves, or show one of them", Args: args(1, 2),
		Example: "  waterwheel get jobs -o wide\n  waterwheel get job clicks -o yaml\n  waterwheel get jobs -A -l team=ads\n  waterwheel get clusters -w",
		RunE: func(cmd *cobra.Command, args []string) error {
			if g.form != asName && g.form != asKubernetes && g.form.check() != nil {
				return usagef("-o %s: must be wide, json or yaml, or name or kubernetes", g.form)
			}
			var err error
			if g.kind, g.name, err = object(args, "tenants", "moves"); err != nil {
				return err
			}
			if err := g.checkSelection(cmd); err != nil {
				return err
			}
			narrows := watch || g.among.labels != "" || g.among.allTenants || g.among.cluster != ""
			switch byImage := g.among.outdated || g.among.image != ""; {
			case byImage && (g.kind != "jobs" || g.name != "" || deleted):
				return usagef("use --outdated and --image with get jobs, without a name and --deleted")
			case g.form == asKubernetes && (g.kind != "jobs" || watch || deleted || g.among.allTenants):
				return usagef("use -o kubernetes with the jobs of one tenant, and without -w and --deleted")
			}
			if deleted && (g.kind != "jobs" || narrows) {
				return usagef("use --deleted with jobs, and without -w, -l, -A and --cluster")
			}
			return a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
				g.hub, g.out, g.errs = h, cmd.OutOrStdout(), cmd.ErrOrStderr()
				if deleted {
					return g.showDeleted(cmd.Context())
				}
				if watch {
					return g.watch(cmd.Context())
				}
				return g.once(cmd.Context())
			})(cmd, args)
		},
	}
	cmd.Flags().StringVarP((*string)(&g.form), "output", "o", "", "wide, json, yaml, name or kubernetes")
	cmd.Flags().BoolVarP(&watch, "watch", "w", false, "keep running and print changes")
	cmd.Flags().BoolVar(&deleted, "deleted", false, "jobs that were deleted within the last 30 days")
	cmd.Flags().StringVar(&g.among.cluster, "cluster", "", "only jobs of this cluster")
	cmd.Flags().BoolVarP(&g.among.allTenants, "all-tenants", "A", false, "jobs or moves of all tenants that you may see")
	g.among.labelFlag(cmd, "only jobs or clusters")
	g.among.imageFlags(cmd)
	return cmd
}

func (g *getter) checkSelection(cmd *cobra.Command) error {
	g.among.allTenants = g.among.allTenants && (g.kind == "jobs" || g.kind == "moves") // the others belong to no tenant
	switch {
	case g.name != "" && (g.among.labels != "" || g.among.allTenants):
		return usagef("use a name without -l and -A")
	case g.kind == "tenants" && g.among.labels != "":
		return usagef("tenants have no labels: use -l with jobs, moves or clusters")
	}
	return g.among.check(cmd)
}

// object reads "jobs", "job NAME", "job/NAME" and the same of clusters, and of more kinds.
func object(args []string, more ...string) (kind, name string, err error) {
	kind, name, slash := strings.Cut(args[0], "/")
	kind = strings.TrimSuffix(kind, "s")
	if kinds := append([]string{"jobs", "clusters"}, more...); !slices.Contains(kinds, kind+"s") {
		return "", "", usagef("%q is not a kind: use %s, or job/%[1]s for the job of that name%[3]s", args[0], strings.Join(kinds, " or "), flink.Meant(kind+"s", kinds))
	}
	switch {
	case slash && (name == "" || len(args) > 1), len(args) > 1 && args[1] == "":
		return "", "", usagef("%q is not valid: use %s/NAME or %[2]s NAME", strings.Join(args, " "), kind)
	case len(args) > 1:
		name = args[1]
	}
	return kind + "s", name, nil
}

// once writes what there is now.
func (g *getter) once(ctx context.Context) error {
	items, err := g.items(ctx)
	if err != nil {
		return err
	}
	if g.form == asJSON || g.form == asYAML {
		return g.machine(items)
	}
	if g.form == asKubernetes {
		return writeObjects(g.out, of[*flinkv1.Job](items))
	}
	if g.form == asName {
		return g.names(g.table(items).rows)
	}
	if len(items) == 0 {
		_, err := fmt.Fprintln(g.out, g.none())
		return err
	}
	if err := g.table(items).write(g.out, g.colour(g.out)); err != nil {
		return err
	}
	for _, note := range clusterNotes(of[*flinkv1.Job](items)...) {
		fmt.Fprintln(g.errs, note)
	}
	warnOfClusters(g.errs, of[*adminv1.Cluster](items)...)
	sayAgentsBehind(g.errs, of[*adminv1.Cluster](items))
	return nil
}

// names writes KIND/NAME for each row, as other commands take it. A name that several tenants have is KIND/TENANT/NAME, which
// no command takes for the job of another tenant.
func (g *getter) names(rows [][]cell) error {
	var b bytes.Buffer
	times := map[string]int{}
	for _, row := range rows {
		times[row[g.keyCells()-1].text]++
	}
	for _, row := range rows {
		name := row[g.keyCells()-1].text
		if g.among.allTenants && times[name] > 1 {
			name = row[0].text + "/" + name
		}
		fmt.Fprintf(&b, "%s/%s\n", strings.TrimSuffix(g.kind, "s"), name)
	}
	_, err := g.out.Write(b.Bytes())
	return err
}

// keyCells is how many cells at the start of a row tell it from others. The last of them is the name.
func (g *getter) keyCells() int {
	if g.among.allTenants {
		return 2
	}
	return 1
}

func (g *getter) none() string {
	switch {
	case g.among.outdated:
		return "None of these jobs is outdated"
	case g.among.image != "":
		return "None of these jobs is known to run that image"
	case g.among.labels != "":
		return fmt.Sprintf("No %s match -l %s", g.kind, g.among.labels)
	case g.among.allTenants:
		return fmt.Sprintf("No %s in any tenant", g.kind)
	}
	switch g.kind {
	case "clusters":
		return "No clusters. Add one with: waterwheel cluster invite NAME"
	case "moves":
		return fmt.Sprintf("No job of tenant %s was ever moved. Move one with: waterwheel move JOB --to CLUSTER", orDefault(g.hub.tenant))
	}
	return fmt.Sprintf("No jobs in tenant %s. Create one with: waterwheel apply -f FILE", orDefault(g.hub.tenant))
}

// machine writes messages in the form of the API: a named one alone, else a list.
func (g *getter) machine(items []proto.Message) error {
	if g.name != "" {
		return g.form.one(g.out, items[0])
	}
	text := manifest.ListJSON(items)
	if g.form == asYAML {
		text = manifest.ListYAML(items)
	}
	_, err := g.out.Write(text)
	return err
}

func (g *getter) items(ctx context.Context) ([]proto.Message, error) {
	switch {
	case g.kind == "tenants":
		return g.hub.allTenants(ctx, g.name)
	case g.kind == "moves":
		jobs, err := g.hub.movedJobs(ctx, g.name, g.among)
		return messages(jobs), err
	case g.kind == "jobs" && g.name != "":
		j, err := g.hub.jobIn(ctx, g.jobs, g.name)
		return []proto.Message{j}, err
	case g.kind == "jobs":
		if jobs, ok := g.jobs.now(); ok {
			return messages(jobs), nil
		}
		jobs, err := g.hub.selected(ctx, g.among)
		return messages(jobs), err
	case g.name != "":
		c, err := g.hub.clusters.GetCluster(ctx, adminv1.GetClusterRequest_builder{Name: g.name}.Build())
		return []proto.Message{c.GetCluster()}, err
	}
	resp, err := g.hub.clusters.ListClusters(ctx, new(adminv1.ListClustersRequest))
	return messages(slices.DeleteFunc(resp.GetItems(), func(c *adminv1.Cluster) bool { return !g.among.selector.Matches(c.GetLabels()) })), err
}

func messages[M proto.Message](in []M) []proto.Message {
	out := make([]proto.Message, len(in))
	for i, m := range in {
		out[i] = m
	}
	return out
}

func (g *getter) table(items []proto.Message) *table {
	switch g.kind {
	case "clusters":
		return g.clusterTable(of[*adminv1.Cluster](items), g.form == asWide)
	case "tenants":
		return g.hub.tenantTable(of[*adminv1.Tenant](items))
	case "moves":
		return g.withTenants(g.moveTable(of[*flinkv1.Job](items)), items)
	}
	if g.among.outdated || g.among.image != "" {
		return g.withTenants(imageTable(of[*flinkv1.Job](items), g.form == asWide), items)
	}
	return g.withTenants(g.jobTable(of[*flinkv1.Job](items), g.form == asWide), items)
}

// withTenants puts the tenant in front of each row of jobs, if they are of all tenants.
func (g *getter) withTenants(t *table, items []proto.Message) *table {
	if !g.among.allTenants {
		return t
	}
	wider := newTable(append([]string{"TENANT"}, t.header...)...)
	for i, j := range of[*flinkv1.Job](items) {
		wider.add(append([]cell{plain(j.GetMetadata().GetTenant())}, t.rows[i]...)...)
	}
	return wider
}

func of[M proto.Message](in []proto.Message) []M {
	out := make([]M, 0, len(in))
	for _, m := range in {
		if typed, ok := m.(M); ok {
			out = append(out, typed)
		}
	}
	return out
}

// watch writes the table, and then each row that is new or changed by more
// than its ages, until ctx ends. A thing that is no more is said to be gone.
func (g *getter) watch(ctx context.Context) error {
	items, err := g.items(ctx)
	if err != nil {
		return err
	}
	g.last = items
	switch {
	case g.kind == "jobs" && g.name != "":
		g.jobs = g.hub.mirrorJob(ctx, g.name)
		defer g.jobs.stop()
	case g.kind == "jobs":
		g.jobs = g.hub.mirror(ctx, adminv1.WatchJobsRequest_builder{Tenant: g.among.tenant(g.hub), Cluster: g.among.cluster, Filter: g.among.filter()}.Build())
		defer g.jobs.stop()
	}
	if g.form == asJSON || g.form == asYAML {
		return g.watchMachine(ctx, items)
	}
	t := g.table(items)
	if g.form == asName {
		err = g.names(t.rows)
	} else {
		err = t.write(g.out, g.colour(g.out))
	}
	if err != nil {
		return err
	}
	seen := t.rows
	return g.jobs.each(ctx, func() (bool, error) {
		items, err := g.again(ctx)
		if err != nil {
			return false, err
		}
		rows := g.table(items).rows
		changed := changedRows(seen, rows, g.keyCells())
		seen = rows
		if g.form == asName {
			return false, g.names(changed)
		}
		var b bytes.Buffer
		for _, row := range changed {
			t.add(row...)
			t.line(&b, row, g.colour(g.out))
		}
		t.rows = nil // only its widths are needed
		_, err = g.out.Write(b.Bytes())
		return false, err
	})
}

func (g *getter) watchMachine(ctx context.Context, items []proto.Message) error {
	var last []proto.Message
	write := func() error {
		if slices.EqualFunc(last, items, proto.Equal) {
			return nil
		}
		last = items
		if g.form == asYAML {
			if _, err := io.WriteString(g.out, "---\n"); err != nil {
				return err
			}
		}
		if len(items) == 0 && g.name != "" {
			return nil
		}
		return g.machine(items)
	}
	if err := write(); err != nil {
		return err
	}
	return g.jobs.each(ctx, func() (bool, error) {
		var err error
		if items, err = g.again(ctx); err != nil {
			return false, err
		}
		return false, write()
	})
}

// again looks once more. What was there and is not found any more is no error,
// nor is a hub that is away for a while: nothing is known to have changed.
func (g *getter) again(ctx context.Context) ([]proto.Message, error) {
	items, err := g.items(ctx)
	switch {
	case g.name != "" && notFound(err):
		items = nil
	case err != nil && ctx.Err() == nil && passing(err):
		if !g.away {
			g.away = true
			fmt.Fprintln(g.errs, "the hub does not answer: the output above may be out of date; retrying")
		}
		return g.last, nil
	case err != nil:
		return nil, err
	}
	g.last, g.away = items, false
	return items, nil
}

// changedRows are the rows that are new or differ by more than their ages, and a row for each that is gone.
func changedRows(before, now [][]cell, keyCells int) (changed [][]cell) {
	old := make(map[string]string, len(before))
	for _, row := range before {
		old[ageless(row[:keyCells])] = ageless(row)
	}
	for _, row := range now {
		key := ageless(row[:keyCells])
		if old[key] != ageless(row) {
			changed = append(changed, row)
		}
		delete(old, key)
	}
	for _, row := range before {
		if _, ok := old[ageless(row[:keyCells])]; ok {
			gone := slices.Repeat([]cell{plain("-")}, len(row))
			gone[copy(gone, row[:keyCells])] = plain("Gone")
			changed = append(changed, gone)
		}
	}
	return changed
}

func ageless(cells []cell) string {
	var b strings.Builder
	for _, c := range cells {
		if !c.ages {
			b.WriteString(c.text + "\x00")
		}
	}
	return b.String()
}

// poll looks every pollEvery until look is done, fails, or ctx ends.
func poll(ctx context.Context, look func() (done bool, err error)) error {
	return pollOr(ctx, nil, look)
}

// pollOr also looks whenever it is woken.
func pollOr(ctx context.Context, wake <-chan struct{}, look func() (done bool, err error)) error {
	tick := time.NewTicker(pollEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		case <-wake:
		}
		if done, err := look(); done || err != nil {
			return err
		}
	}
}

func notFound(err error) bool {
	call, ok := errors.AsType[*connect.Error](err)
	return ok && call.Code() == connect.CodeNotFound
}

func (h *hub) job(ctx context.Context, name string) (*flinkv1.Job, error) {
	resp, err := h.jobs.GetJob(ctx, adminv1.GetJobRequest_builder{Tenant: h.tenant, Name: name}.Build())
	return resp.GetJob(), err
}

// allJobs are all jobs of the tenant, page by page.
func (h *hub) allJobs(ctx context.Context, cluster string) ([]*flinkv1.Job, error) {
	return h.selected(ctx, selection{cluster: cluster})
}
