package failure

import (
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// How much a short stack trace has of each throwable. The innermost one tells most.
const (
	innerFrames, innerHead = 18, 1536
	outerFrames, outerHead = 4, 300
	maxFrame               = 200
)

// throwable is one block of a stack text.
type throwable struct {
	head   []string // class and message
	frames []string
}

// ShortStack is a stack text in at most flink.MaxStack bytes: the first frames of each throwable, without the outermost
// throwables if they do not fit. It is empty if the text has no frame.
func ShortStack(text string) string {
	chain := throwables(text)
	if !slices.ContainsFunc(chain, func(t throwable) bool { return len(t.frames) > 0 }) {
		return ""
	}
	short := clip(chain[len(chain)-1].short(innerHead, innerFrames), flink.MaxStack)
	for _, outer := range slices.Backward(chain[:len(chain)-1]) {
		longer := outer.short(outerHead, outerFrames) + "\n" + short
		if len(longer) > flink.MaxStack {
			break
		}
		short = longer
	}
	return short
}

// ThrowSite is the first frames of the innermost throwable in a stack text; none: it has no frames.
func ThrowSite(text string, frames int) []string {
	chain := throwables(text)
	if len(chain) == 0 {
		return nil
	}
	all := chain[len(chain)-1].frames
	return all[:min(len(all), frames)]
}

// ClassIn is the first class of an exception that a text names; empty: it names none.
func ClassIn(text string) string { return anyClass.FindString(text) }

// throwables leaves out suppressed exceptions, and what main() printed.
func throwables(text string) []throwable {
	var chain []throwable
	skips := false
	for line := range strings.Lines(strings.ToValidUTF8(text[:min(len(text), maxText)], "?")) {
		line = strings.TrimRight(line, "\r\n")
		switch last := len(chain) - 1; {
		case strings.HasPrefix(line, "<Exception on server side:"), strings.HasPrefix(line, "End of exception on server side"):
		case last < 0 || strings.HasPrefix(line, "Caused by: "):
			chain, skips = append(chain, throwable{head: []string{line}}), false
		case strings.HasPrefix(line, "\tSuppressed: "), strings.HasPrefix(line, "Classpath: ["):
			skips = true
		case skips:
		case frame.MatchString(line):
			chain[last].frames = append(chain[last].frames, line)
		case len(chain[last].frames) == 0:
			chain[last].head = append(chain[last].head, line)
		}
	}
	return chain
}

func (t throwable) short(headBytes, frames int) string {
	head := clip(strings.TrimSpace(strings.Join(t.head, "\n")), headBytes)
	lines := []string{login.ReplaceAllString(head, "$1$2…")}
	for _, f := range t.frames[:min(len(t.frames), frames)] {
		lines = append(lines, clip(f, maxFrame))
	}
	if more := len(t.frames) - frames; more > 0 {
		lines = append(lines, fmt.Sprintf("\t... %d more", more))
	}
	return strings.Join(lines, "\n")
}
