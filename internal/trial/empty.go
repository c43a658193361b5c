package trial

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// How the planner describes its operators.
var (
	scanned  = regexp.MustCompile("^Table `(.*?)` ") // see Try.java
	pushed   = regexp.MustCompile(`, filter=\[([^\]].*?)\](?:, \w+=|\])`)
	filter   = regexp.MustCompile(`Calc\(.*, where=\[(.*)\]\)`)
	kindOf   = regexp.MustCompile(`^\w+`)
	ofTime   = regexp.MustCompile(`Window|Interval|Temporal|Match|OverAggregate`)
	isByTime = regexp.MustCompile(`(?i)rowtime=true|isRowTime=true|order=\[ROWTIME\]`)
)

// WhyEmpty says why the table of an output has no rows, by following its operators back to where the rows stop. Empty: that is not
// known yet.
func (j Job) WhyEmpty(output int) string {
	name := fmt.Sprintf("Output %d", output)
	i := slices.IndexFunc(j.Operators, func(o Operator) bool { return o.Name == name })
	if i < 0 {
		return ""
	}
	if last := j.Operators[i]; last.Read > 0 {
		return "Later changes have deleted each of its rows."
	}
	var sources, stops []string
	isQuiet := false
	for _, o := range j.upstream(j.Operators[i]) {
		if m := scanned.FindStringSubmatch(o.Description); m != nil {
			sources, isQuiet = append(sources, o.read(m[1])), isQuiet || o.Written == 0
		} else if o.Read > 0 && o.Written == 0 {
			stops = append(stops, j.stop(o))
		}
	}
	if isQuiet && !j.Finished {
		stops = append(stops, "A source starts where its options say: for the earlier rows of Kafka, set 'scan.startup.mode' = 'earliest-offset'.")
	}
	return strings.Join(slices.Concat(sources, stops), " ")
}

// upstream are the operators before one, each once and after its inputs.
func (j Job) upstream(last Operator) (found []Operator) {
	seen := map[string]bool{}
	var visit func(o Operator)
	visit = func(o Operator) {
		for _, input := range j.Operators {
			if slices.Contains(o.Inputs, input.ID) && !seen[input.ID] {
				seen[input.ID] = true
				visit(input)
				found = append(found, input)
			}
		}
	}
	visit(last)
	return found
}

func (o Operator) read(table string) string {
	if m := pushed.FindStringSubmatch(o.Description); m != nil && o.Written == 0 {
		return fmt.Sprintf("The source %s has given no row for the filter %s.", table, m[1])
	}
	return fmt.Sprintf("The source %s has given %s.", table, count(o.Written))
}

// stop is about an operator that got rows, and gave none.
func (j Job) stop(o Operator) string {
	if m := filter.FindStringSubmatch(o.Description); m != nil {
		return fmt.Sprintf("The filter %s has dropped all of %s.", m[1], count(o.Read))
	}
	kind := kindOf.FindString(o.Name)
	got := fmt.Sprintf("%s has got %s", kind, count(o.Read))
	waitsForTime := (ofTime.MatchString(kind) || isByTime.MatchString(o.Description)) && !j.Finished
	switch {
	case waitsForTime && o.Watermark.IsZero():
		return got + ", and no watermark. Event time stands still while a partition or a source has no rows: see 'table.exec.source.idle-timeout'."
	case waitsForTime:
		return fmt.Sprintf("%s, and waits for later ones: its watermark is %s.", got, o.Watermark.Format(time.DateTime))
	case strings.Contains(kind, "Join"):
		return got + ", and found no match."
	}
	return got + ", and given none."
}
