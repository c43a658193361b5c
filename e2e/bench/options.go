package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/bench/figures"
	"github.com/waterwheel-io/waterwheel/e2e/bench/hubs"
)

// steps are the parts of the table that -only names.
var steps = []string{"change", "statuses", "writers", "resume", "restart", "start"}

// options are what the command line says.
type options struct {
	rounds   int
	agents   int
	layout   hubs.Layout
	starts   []int
	only     []string
	hubs     []program
	peers    []string
	effort   time.Duration
	dir      string
	markdown string
}

// program is a waterwheel-hub to measure.
type program struct{ name, path string }

// thisCheckout is the path of the hub that is built from the sources beside this program.
const thisCheckout = "."

func parse(args []string) (options, error) {
	var o options
	var starts, only, bins, peers string
	var quick bool
	f := flag.NewFlagSet("bench", flag.ContinueOnError)
	f.IntVar(&o.rounds, "rounds", 3, "how often all is measured; the table has medians")
	f.IntVar(&o.agents, "agents", 1000, "agents that connect")
	f.IntVar(&o.layout.Clusters, "clusters", 0, "clusters of the hub; default: one more than agents")
	f.IntVar(&o.layout.Tenants, "tenants", 1, "tenants that the jobs belong to")
	f.StringVar(&starts, "jobs", "10000,100000", "jobs of the hub, 1000 of them in its last cluster; more numbers: further sizes to start a hub with")
	f.StringVar(&only, "only", strings.Join(steps, ","), "what to measure")
	f.StringVar(&bins, "bin", thisCheckout, "hubs to compare, as [NAME=]PATH,…; . is this checkout, built anew")
	f.StringVar(&peers, "peers", strings.Join(figures.Peers, ","), "what to measure beside the hub, or none")
	f.BoolVar(&quick, "quick", false, "small numbers, for a first look: 200 agents, 3000 jobs, one round")
	f.DurationVar(&o.effort, "duration", 4*time.Second, "how long each load lasts")
	f.StringVar(&o.dir, "dir", "", "for the servers' files, on the disk to measure; default: waterwheel/bench in the user's cache")
	f.StringVar(&o.markdown, "markdown", "", "file for the table of the last hub; in a page with <!-- bench-hub --> marks, only the part between them")
	if err := f.Parse(args); err != nil {
		return o, err
	}
	if f.NArg() > 0 {
		return o, fmt.Errorf("unexpected argument %q", f.Arg(0))
	}
	given := map[string]bool{}
	f.Visit(func(f *flag.Flag) { given[f.Name] = true })
	if quick {
		if !given["duration"] {
			o.effort = 2 * time.Second
		}
		if !given["rounds"] {
			o.rounds = 1
		}
		if !given["agents"] {
			o.agents = 200
		}
		if !given["jobs"] {
			starts = "3000"
		}
	}
	if o.layout.Clusters == 0 {
		o.layout.Clusters = o.agents + 1
	}
	return o, o.fill(starts, only, bins, peers)
}

// fill reads the lists and checks all values.
func (o *options) fill(starts, only, bins, peers string) (err error) {
	for text := range strings.SplitSeq(starts, ",") {
		n, err := strconv.Atoi(text)
		if err != nil {
			return fmt.Errorf("-jobs: %q is not a number", text)
		}
		o.layout.Jobs = n
		if err := o.layout.Validate(); err != nil {
			return err
		}
		o.starts = append(o.starts, n)
	}
	o.layout.Jobs = o.starts[0]
	if o.only, err = some("-only", only, steps); err != nil {
		return err
	}
	if peers != "none" {
		if o.peers, err = some("-peers", peers, figures.Peers); err != nil {
			return err
		}
	}
	if o.rounds < 1 {
		return fmt.Errorf("-rounds: %d: use 1 or more", o.rounds)
	}
	if o.effort <= 0 {
		return fmt.Errorf("-duration: %s: use more than 0", o.effort)
	}
	if o.agents < 1 || o.agents >= o.layout.Clusters {
		return fmt.Errorf("-agents: %d: use 1 to %d, one less than there are clusters", o.agents, o.layout.Clusters-1)
	}
	if o.hubs, err = programs(bins); err != nil {
		return err
	}
	if o.dir == "" {
		cache, err := os.UserCacheDir()
		if err != nil {
			return fmt.Errorf("-dir: %w", err)
		}
		o.dir = filepath.Join(cache, "waterwheel", "bench")
	}
	o.dir, err = filepath.Abs(o.dir)
	return err
}

// some reads a list of names, each of which must be known.
func some(flag, list string, known []string) ([]string, error) {
	names := strings.Split(list, ",")
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("%s: nothing is called %q; use some of %s", flag, name, strings.Join(known, ","))
		}
	}
	return names, nil
}

func programs(bins string) ([]program, error) {
	var all []program
	for text := range strings.SplitSeq(bins, ",") {
		name, path, named := strings.Cut(text, "=")
		if !named {
			path, name = text, fmt.Sprint("hub ", len(all)+1)
			if text == thisCheckout {
				name = "hub"
			}
		}
		if slices.ContainsFunc(all, func(p program) bool { return p.name == name }) {
			return nil, fmt.Errorf("-bin: two hubs are called %q", name)
		}
		if info, err := os.Stat(path); path != thisCheckout && (err != nil || info.IsDir()) {
			return nil, fmt.Errorf("-bin: %q is not a program", path)
		}
		all = append(all, program{name, path})
	}
	return all, nil
}
