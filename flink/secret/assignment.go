package secret

import (
	"iter"
	"regexp"
	"strings"
)

// assignment is NAME=VALUE or NAME: VALUE within a text, each perhaps in quotes.
type assignment struct {
	before     string // of its line
	name       string
	nameQuote  string
	sign       string // with the spaces around it
	value      string
	valueQuote bool
	after      string // of its line
	firstLine  bool
}

// reach is how many bytes on each side of a sign are read.
const reach = 512

// valueForm has the value as one of its groups. A backslash before a quote is that of an outer text.
var valueForm = regexp.MustCompile(`^(?:\\?"(.*?)(?:\\?"|$)|''([^'\s,)][^']*)''|\\?'(.*?)(?:\\?'|$)|([^\s"'&;,]*))`)

// assignments are those of a text whose names can hold a secret, also those within the value of another.
func assignments(text string) iter.Seq[assignment] {
	return func(yield func(assignment) bool) {
		first := true
		for line := range strings.Lines(text) {
			for i := range len(line) {
				if line[i] != '=' && line[i] != ':' {
					continue
				}
				a, ok := assignmentAt(line[max(i-reach, 0):i], line[i:min(i+reach, len(line))])
				if a.firstLine = first; ok && !yield(a) {
					return
				}
			}
			first = false
		}
	}
}

// assignmentAt reads to both sides of a sign, with which right begins.
func assignmentAt(left, right string) (a assignment, ok bool) {
	quoted := strings.TrimRight(left, " \t")
	bare := strings.TrimRight(quoted, `\"'`)
	a.before = strings.TrimRight(bare, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.-")
	a.name, a.nameQuote = bare[len(a.before):], quoted[len(bare):]
	if property, is := strings.CutPrefix(a.name, "-D"); is {
		a.before, a.name = a.before+"-D", property
	}
	k, rest := kindOf(a.name), strings.TrimLeft(right[1:], " \t")
	if k == login || k == ordinary && !loginName.MatchString(a.name) || strings.HasPrefix(rest, "=") {
		return a, false
	}
	a.sign = left[len(quoted):] + right[:len(right)-len(rest)]
	rest = strings.TrimSpace(rest)
	match := valueForm.FindStringSubmatch(rest)
	a.value, a.valueQuote, a.after = strings.Join(match[1:], ""), match[4] == "", strings.TrimSpace(rest[len(match[0]):])
	return a, true
}

// isSetting tells a setting from a sentence, a comparison, or a host with its port.
func (a assignment) isSetting() bool {
	begins := strings.Trim(a.before, " \t-") == "" || strings.HasSuffix(strings.TrimSpace(a.before), ",") || strings.HasSuffix(strings.TrimSpace(a.before), "{")
	ends := a.after == "" || strings.ContainsAny(a.after[:1], "#;,&}")
	switch {
	case strings.HasSuffix(a.before, "${"), !a.valueQuote && strings.IndexAny(a.value, "{[") == 0:
		return false
	case a.nameQuote != "", a.sign == "=", a.valueQuote:
		return true
	case strings.HasPrefix(a.sign, "= ") && strings.Contains(a.value, "="): // empty, and the next one follows
		return false
	case a.sign == ":" && kindOf(a.name) != password:
		return false
	}
	return begins && ends
}

// structured reports whether a text stands before a parameter of a URL, an option of a login, a property of Java, or the key of a SET.
func structured(before string) bool {
	word := before[strings.LastIndexByte(before, ' ')+1:]
	inURL := (strings.Contains(word, "://") || strings.Contains(word, "jdbc:")) && strings.ContainsAny(word[len(word)-1:], "?&;")
	return inURL || strings.HasSuffix(word, "-D") || strings.Contains(before, "LoginModule") || strings.EqualFold(strings.Trim(before, " \t-/*#"), "set")
}

// isOption reports whether an assignment in a comment or a query has more structure than its own sign.
func (a assignment) isOption() bool {
	ownLine := a.before == "" && !a.firstLine && a.sign == "=" && !a.valueQuote
	return strings.Contains(a.sign, "=") && (a.nameQuote != "" && a.valueQuote || ownLine || structured(a.before))
}

// assigned finds a secret that a text gives to a name.
func assigned(text string, counts func(assignment) bool, prose bool) string {
	for a := range assignments(text) {
		if !counts(a) || !under(a.name, a.value) || isPlaceholder(a.value, prose) {
			continue
		}
		if strings.EqualFold(a.name, "password") {
			return "a password"
		}
		return named
	}
	return ""
}
