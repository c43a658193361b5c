package explain

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Settings names what a spec has instead of another one.
func Settings(spec, before flink.Spec) string {
	var all []string
	for _, c := range flink.Changes(before, spec) {
		all = append(all, strings.TrimPrefix(c.Field, "spec.")+" "+cmp.Or(c.After, "unset"))
	}
	return strings.Join(all, ", ")
}

// driftListed is how many objects a message names.
const driftListed = 3

// Drift names some of what drifted.
func Drift(drift []string) string {
	shown := drift[:min(len(drift), driftListed)]
	words := Bounded(strings.Join(shown, ", "))
	if more := len(drift) - len(shown); more > 0 {
		words += fmt.Sprintf(andMore, more)
	}
	return words
}
