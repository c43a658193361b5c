package sql

import (
	"slices"
	"strings"
)

// Resolved is the statement, or the value of Set, with the values of some variables put in. Other variables stay.
func (s Step) Resolved(values map[string]string) string {
	var b strings.Builder
	for _, part := range s.Parts {
		switch value, known := values[part.Variable]; {
		case part.Variable == "":
			b.WriteString(part.Text)
		case !known:
			b.WriteString("$(" + part.Variable + ")")
		case part.Quote != "":
			b.WriteString(strings.ReplaceAll(value, part.Quote, part.Quote+part.Quote))
		default:
			b.WriteString(value)
		}
	}
	return b.String()
}

// Kinds of objects that a statement can create, of which only a function loads code; and kinds of resources.
var (
	objects   = []string{"TABLE", "VIEW", "CATALOG", "DATABASE", "MODEL"}
	resources = []string{"JAR", "JARS", "ARTIFACT", "FILE", "FILES", "ARCHIVE", "ARCHIVES"}
)

// Jars are the addresses from which a statement loads code: those of ADD JAR and USING JAR. If an address is no plain text
// in quotes, or a variable may stand for such a clause, the rest of the statement is returned in its place.
func Jars(statement string) []string {
	p := parsing{text: plainSpaces(statement)}
	s := slices.DeleteFunc(tokens(p.text), func(t token) bool { return t.kind == comment })
	var all []string
	loads, function := false, false
	for i, t := range s {
		switch w := p.word(t); {
		case i == 0 && (w == "INSERT" || w == "USE"), !function && !loads && slices.Contains(objects, w):
			return all
		case w == "FUNCTION":
			function = true
		case t.kind == variable:
			return append(all, p.text[t.start:])
		case w == "ADD" && i == 0, w == "USING":
			loads = true
		case !loads || !slices.Contains(resources, w) || i+1 == len(s):
		case s[i+1].kind == literal && !s[i+1].open:
			all = append(all, p.continued(s[i+1:]))
		default:
			return append(all, p.text[s[i+1].start:])
		}
	}
	return all
}
