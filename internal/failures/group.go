package failures

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// siteFrames tell where an exception was thrown. The first few are often in a library.
const siteFrames = 6

var (
	// varying matches what differs between two messages of one cause: ids, addresses, offsets and times.
	varying = regexp.MustCompile(`\S*\d\S*`)
	// generated matches the numbers in the names of generated classes, which differ between runs.
	generated = regexp.MustCompile(`\$\d+|0x[0-9a-f]+`)
)

// keyOf is the same for failures of one cause. The message of a task often has a record in it, so the place of the throw counts
// instead. A program is often refused at one place, whatever is wrong with it.
func keyOf(g flink.FailureGroup) string {
	identity := likeness(g)
	if site := failure.ThrowSite(g.Stack, siteFrames); g.Origin == flink.InTask && len(site) > 0 {
		g.Cause.Text = ""
		identity = likeness(g) + generated.ReplaceAllString(strings.Join(site, ""), "")
	}
	sum := sha256.Sum256([]byte(identity))
	return hex.EncodeToString(sum[:8])
}

// likeness is the same for groups that look the same to a person.
func likeness(g flink.FailureGroup) string {
	return fmt.Sprintf("%s %d %q %q %q", g.Origin, g.ExitCode, g.Cause.ID, g.Cause.Exception, varying.ReplaceAllString(g.Cause.Text, "#"))
}

// joined is a group with the earlier failures of its cause.
func joined(g, earlier flink.FailureGroup) flink.FailureGroup {
	g.ID, g.Count, g.AtLeast = earlier.ID, g.Count+earlier.Count, g.AtLeast || earlier.AtLeast
	if earlier.First.Before(g.First) {
		g.First = earlier.First
	}
	if earlier.Last.After(g.Last) {
		g.Last = earlier.Last
	}
	g.Cause.Task = cmp.Or(g.Cause.Task, earlier.Cause.Task) // Flink names no task while it restarts the job
	return g
}

// Bounded is a group whose texts are within their limits.
func Bounded(g flink.FailureGroup) flink.FailureGroup {
	for _, text := range []*string{(*string)(&g.Origin), &g.Cause.ID, &g.Cause.Exception, &g.Cause.Text, &g.Cause.Task} {
		*text = clipped(*text, flink.MaxFailureText)
	}
	g.ProcessID, g.Stack = clipped(g.ProcessID, flink.MaxProcessID), clipped(g.Stack, flink.MaxStack)
	return g
}

func clipped(text string, limit int) string {
	const more = "…"
	if len(text) > limit {
		return strings.ToValidUTF8(text[:limit-len(more)], "") + more
	}
	return strings.ToValidUTF8(text, "?")
}

// Stacks are the stack traces of a log's groups, by key. An agent has them in memory only, so that a job's record stays small:
// the hub keeps them.
type Stacks map[string]string

// Split separates a log from its stack traces. The known ones stand for groups that have none.
func Split(log flink.FailureLog, known Stacks) (flink.FailureLog, Stacks) {
	var stacks Stacks
	log.Groups = slices.Clone(log.Groups)
	for i := range log.Groups {
		g := &log.Groups[i]
		if stack := cmp.Or(g.Stack, known[g.Key]); stack != "" {
			if stacks == nil {
				stacks = Stacks{}
			}
			stacks[g.Key], g.Stack = stack, ""
		}
	}
	return log, stacks
}

// Into is a log with its stack traces.
func (s Stacks) Into(log flink.FailureLog) flink.FailureLog {
	log.Groups = slices.Clone(log.Groups)
	for i := range log.Groups {
		log.Groups[i].Stack = s[log.Groups[i].Key]
	}
	return log
}
