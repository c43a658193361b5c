package secret

import (
	"cmp"
	"regexp"
	"strings"
)

const named = "the value of a secret"

// InOption looks at the value of an option, a variable or a flag.
func InOption(name, value string) string {
	if under(name, value) {
		return named
	}
	return InValue(value)
}

// statement begins SQL or a subquery, perhaps after the name of its flag, and comments.
var statement = regexp.MustCompile(`(?is)^(?:[\w.-]+=)?(?:[\s(]|--[^\n]*\n|/\*.*?\*/)*(?:select\s|insert\s+(?:into|overwrite)\s|create\s|drop\s|set\s+'|with\s+\w+\s+as\b)`)

// InValue looks at a text that a program reads: it can hold settings, a login, a URL, options of Java, a command, or SQL.
func InValue(text string) string {
	if what := byForm(text, false); what != "" {
		return what
	}
	words := strings.ContainsAny(text, " \n")
	if words && statement.MatchString(text) {
		return assigned(text, assignment.isOption, false)
	}
	what := assigned(text, assignment.isSetting, false)
	if what == "" && words && inCommand(strings.Fields(text)) {
		return named
	}
	return what
}

// InProse looks at a comment, or at a text in a query.
func InProse(text string) string {
	return cmp.Or(byForm(text, true), assigned(text, assignment.isOption, true))
}

// AfterFlag reports whether an argument is a secret because of the argument before it.
func AfterFlag(flag, arg string) bool {
	return isFlag(flag) && !strings.HasPrefix(arg, "-") && under(flag, arg)
}

func isFlag(arg string) bool { return strings.HasPrefix(arg, "-") && !strings.ContainsAny(arg, "= ") }

func inCommand(words []string) bool {
	for i := 1; i < len(words); i++ {
		// A sentence about a flag goes on with plain words.
		sentence := i+1 < len(words) && !strings.HasPrefix(words[i+1], "-") && strings.Trim(words[i], "abcdefghijklmnopqrstuvwxyz") == ""
		if value := strings.Trim(words[i], `"';`); !sentence && AfterFlag(words[i-1], value) && !isPlaceholder(value, false) {
			return true
		}
	}
	return false
}

var (
	remark = regexp.MustCompile(`^\s*(?:#+|//|;|--\s|<!--|/?\*)\s*`)
	// element is a value in XML with its name: Hadoop's pair of elements, or a single one.
	element = regexp.MustCompile(`<(?:name>\s*([\w.-]+)\s*</name>\s*<value|([\w.-]+))>\s*([^<>\s]+)\s*</`)
)

// InComment looks at a comment of a program or a file, without its mark. That can be a setting which is switched off.
func InComment(text string) string {
	return cmp.Or(InProse(text), assigned(text, func(a assignment) bool {
		return strings.TrimSpace(a.before) == "" && a.after == "" && strings.Contains(a.sign, "=") && (a.sign == "=" || a.valueQuote)
	}, true))
}

// Finding is a secret in a file.
type Finding struct {
	Line       int // from 1
	Text, What string
}

// InFile looks at a file of settings or of SQL.
func InFile(text string) []Finding {
	var all []Finding
	n, isSQL := 0, statement.MatchString(text)
	for line := range strings.Lines(text) {
		n++
		var what string
		switch mark := remark.FindString(line); {
		case mark != "":
			what = InComment(line[len(mark):])
		case isSQL:
			what = cmp.Or(byForm(line, false), assigned(line, assignment.isOption, false))
		default:
			what = InValue(line)
		}
		if what != "" {
			all = append(all, Finding{n, strings.TrimSpace(line), what})
		}
	}
	for _, at := range element.FindAllStringSubmatchIndex(text, -1) {
		if name := element.ExpandString(nil, "$1$2", text, at); under(string(name), text[at[6]:at[7]]) {
			all = append(all, Finding{1 + strings.Count(text[:at[6]], "\n"), text[at[6]:at[7]], named})
		}
	}
	return all
}
