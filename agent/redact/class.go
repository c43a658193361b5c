package redact

import (
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/failure"
)

const withheld = "(details stay in the cluster)"

var (
	// quoting is where the agent's own words end at the latest: it quotes others after a colon, in parentheses or in quotes.
	quoting = regexp.MustCompile(`: |; | \(|"`)
	// own matches the parts after that which the agent wrote itself, and which a person needs: a refusal by the owner's policy,
	// what happens next, and commands.
	own = regexp.MustCompile(`(?:spec\.\S+(?: line \d+| without a prefix)?|restart --from|--to|the job's \w+): (?:"(?:[^"\\]|\\.)*": )?` +
		`the owner of this cluster does not allow it: jobs\.\w+ of the agent's \w+ (?:is empty|lacks \w+|has only \[[^\]]*\])` +
		`|(?:Generation \d+|Run t\d+/r\d+) keeps running|The agent tries again at [\d :-]+Z` + "|`waterwheel restart[^`]*`")
)

// ClassOnly is a text without what Flink, a program or Kubernetes wrote, except the kind of the failure. headed says that it
// begins with the agent's own words.
func ClassOnly(text string, headed bool) string {
	head, rest := "", text
	if headed {
		at := quoting.FindStringIndex(text)
		if at == nil {
			return text
		}
		head, rest = strings.TrimSpace(text[:at[0]]), text[at[0]:]
	}
	kept := own.FindAllString(rest, -1)
	if rest = own.ReplaceAllString(rest, ""); strings.Trim(rest, ":. ") == "" {
		return text
	}
	for i, part := range kept {
		if part[0] == '`' {
			kept[i] = "See " + part
		}
	}
	short := strings.TrimSpace(join(": ", head, failure.Essence(rest)) + " " + withheld)
	return join(". ", append([]string{short}, kept...)...)
}

func join(separator string, parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), separator)
}
