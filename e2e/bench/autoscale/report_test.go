package autoscale

import (
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"testing"
	"time"
)

const legend = `
kept   part of the time in which no unread record was older than a minute, where the limits allow that
cost   TaskManagers × time, over those of somebody who knows the future: each 5 minutes the fewest tasks that do the busiest
       minute in 80 % of their time
n/t    changes of the parallelism, and how many of them went back
step   from a jump of the load to enough capacity, the slowest of the load's jumps

The operator is our own model of the Flink Kubernetes Operator's autoscaler, with one parallelism for the whole job.
`

var (
	loadName = flag.String("name", "", "a load: print each decision of our rule about it")
	loadSeed = flag.Uint64("seed", 1, "other sizes, times and noise of the loads")
)

// BenchmarkRules prints to standard output, since the log of a benchmark is cut after ten lines.
func BenchmarkRules(b *testing.B) {
	for b.Loop() {
		all := scenarios(*loadSeed)
		if *loadName == "" {
			report(os.Stdout, all, *loadSeed)
		} else if err := tell(os.Stdout, all, *loadName); err != nil {
			b.Fatal(err)
		}
	}
}

// report prints how well rules do on loads.
func report(w io.Writer, all []*scenario, seed uint64) {
	var news []func() rule
	for _, r := range rules {
		news = append(news, r.new)
	}
	results := tryAll(all, news...)
	const name = "%-45s"
	fmt.Fprintf(w, name, fmt.Sprint("seed ", seed))
	for _, r := range rules {
		fmt.Fprintf(w, " | %-26s", r.name)
	}
	fmt.Fprintf(w, "\n"+name, "load")
	for range rules {
		fmt.Fprintf(w, " | %6s %5s %7s %5s", "kept", "cost", "n/t", "step")
	}
	sums := make([]result, len(rules))
	for i, s := range all {
		fmt.Fprintf(w, "\n"+name, s.name)
		for k, r := range results[i] {
			r.print(w)
			sums[k].add(r)
		}
	}
	fmt.Fprintf(w, "\n"+name, "mean; sum of changes")
	for _, sum := range sums {
		sum.kept, sum.over = sum.kept/float64(len(all)), sum.over/float64(len(all))
		sum.print(w)
	}
	fmt.Fprint(w, "\n", legend)
}

func (r result) print(w io.Writer) {
	fmt.Fprintf(w, " | %5.1f%% %5.2f %7s %5s", 100*r.kept, r.over, fmt.Sprint(r.rescales, "/", r.turns), r.reached())
}

func (r *result) add(o result) {
	r.kept, r.over, r.rescales, r.turns = r.kept+o.kept, r.over+o.over, r.rescales+o.rescales, r.turns+o.turns
}

func (r result) reached() string {
	switch {
	case len(r.reach) == 0:
		return ""
	case r.slow < 0:
		return "never"
	}
	return fmt.Sprint(r.slow, "s")
}

// tell prints what our rule does about one load.
func tell(w io.Writer, all []*scenario, name string) error {
	i := slices.IndexFunc(all, func(s *scenario) bool { return s.name == name })
	if i < 0 {
		return fmt.Errorf("-name: no load is called %q; the table without -name lists them", name)
	}
	o := &ours{said: func(at time.Time, what string) { fmt.Fprintln(w, at.Format("15:04:05"), what) }}
	r := try(all[i], func() rule { return o })[0]
	fmt.Fprintf(w, "kept %.1f%%, cost %.2f, %d changes, %d of them back, enough capacity %s\n", 100*r.kept, r.over, r.rescales, r.turns, r.reached())
	return nil
}
