package sql

import (
	"regexp"
	"strings"
)

// Values of Part.Login.
const (
	LoginQuoted = "quoted" // the variable is within quotes
	LoginBare   = "bare"   // it is all of a value that has none
)

// login begins a line of JAAS: a module and its flag.
var login = regexp.MustCompile(`(?i)^'?\s*(?:\w+\.[\w.$]+|\$\(\w+\))\s+(?:required|requisite|sufficient|optional)\s`)

// markLogin says where the variables of a text stand if that is a line of JAAS, so that the runner can escape their values.
func markLogin(text string, parts []Part) {
	if !login.MatchString(text) {
		return
	}
	var quote rune
	before := ""
	for i, part := range parts {
		switch {
		case part.Variable == "":
			if before = part.Text; i == 0 {
				before = strings.TrimPrefix(before, "'")
			}
			quote = openQuote(strings.ReplaceAll(before, "''", "'"), quote)
		case quote != 0:
			parts[i].Login = LoginQuoted
		case strings.HasSuffix(strings.TrimSpace(before), "=") && parts[i-1].Variable == "" && i+1 < len(parts) && strings.IndexAny(parts[i+1].Text, "; \t\r\n") == 0:
			parts[i].Login = LoginBare
		}
	}
}

// openQuote is the quote that is open after a piece of a login; 0: none is.
func openQuote(text string, quote rune) rune {
	escaped := false
	for _, r := range text {
		switch {
		case escaped:
			escaped = false
		case r == '\\':
			escaped = true
		case r == quote:
			quote = 0
		case quote == 0 && (r == '"' || r == '\''):
			quote = r
		}
	}
	return quote
}
