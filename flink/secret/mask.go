package secret

import (
	"regexp"
	"slices"
	"strings"
)

// Masked stands where a secret was.
const Masked = "***"

// cut ends a text that was shortened.
const cut = "…"

var (
	// tokenRest follows what a form of tokens has matched: a signature, for example.
	tokenRest = regexp.MustCompile(`^[\w+/=%.-]*[\w+/=%]`)
	// keyRest ends a private key.
	keyRest = regexp.MustCompile(`(?s)^.*?(?:-----END [A-Z0-9 ]*-----|$)`)
	// anyURLLogin has the password as its group. Clients print passwords unescaped, and a shortened text can lack the @.
	anyURLLogin = regexp.MustCompile(`(?:\w://[^\s/:@?;]*(?:@[^\s/:@?;]+)?:|jdbc:oracle:\w+:[^/\s@:]+/)(?:(\S+)@|([^\s/@]*)` + cut + `)`)
	// anyPort shows that a host stands before the colon, and no user.
	anyPort = regexp.MustCompile(`^\d+[/;?,'"]`)
	// headerValue has the value of a header as its group, whatever its scheme.
	headerValue = regexp.MustCompile(`(?i)authorization\\?["']?\s*[:=]\s*\\?["'\[]?(?:bearer|basic|token|apikey) +([^\s"'\\\],]+)`)
	// nameBefore has a name and its sign, or a flag.
	nameBefore = regexp.MustCompile(`([\w.-]+)\\?["']?[ \t]*(?:=>?|:)[ \t]*|(?:^|[\s\[])(--?[\w.-]+),? +`)
	// valueAfter has a value as one of its groups. Without quotes it ends at a space, or before the next option.
	valueAfter = regexp.MustCompile(`^(?:\\"(.*?)(?:\\"|$)|"((?:[^"\\]|\\.)*)|'((?:[^']|'')*)|\{([^{}"]*)\}|(\S+?)(?:[&;,][\w.-]+=|[;,)}\]"'.]*(?:\s|$)))`)
	// sentence goes on after a colon with two plain words.
	sentence = regexp.MustCompile(`^[A-Za-z][a-z]* [a-z]`)
)

// Mask replaces the credentials in a text that Flink, a program or Kubernetes wrote. It knows them by their form, or by the name
// before them, and masks more than the other functions find: a wrong guess costs only a word.
func Mask(text string) string {
	c := cover{text: text}
	lower := strings.ToLower(text)
	has := func(part string) bool { return strings.Contains(lower, part) }
	for _, t := range tokens {
		if !slices.ContainsFunc(t.needs, has) {
			continue
		}
		rest := tokenRest
		if t.needs[0] == "-----begin" {
			rest = keyRest
		}
		for _, at := range t.form.FindAllStringIndex(text, -1) {
			c.add(at[0], at[1]+len(rest.FindString(text[at[1]:])))
		}
	}
	if has("://") || has("jdbc:oracle") {
		c.groups(anyURLLogin, func(password string) bool { return !anyPort.MatchString(password) && !standsFor(password) })
	}
	if has("authorization") {
		c.groups(headerValue, func(value string) bool { return !standsFor(value) })
	}
	if has("bearer ") || has("basic ") {
		for _, at := range header.FindAllStringSubmatchIndex(text, -1) {
			if isHeader([]string{"", text[at[2]:at[3]], text[at[4]:at[5]]}) {
				c.add(at[4], at[5])
			}
		}
	}
	if slices.ContainsFunc(nameParts, has) {
		c.values()
	}
	return c.String()
}

// nameParts spare most texts the search for names: each name of a secret has one of them.
var nameParts = []string{"pass", "pwd", "token", "secret", "key", "credential", "auth", "login", "info", "jaas", "-u"}

// standsFor reports whether a value only says where a secret would be.
func standsFor(value string) bool {
	return strings.Trim(value, "*") == "" || references.FindString(value) == value || value == "[hidden]" || value == "NAME"
}

// values covers what a text gives to the names of secrets.
func (c *cover) values() {
	for _, at := range nameBefore.FindAllStringSubmatchIndex(c.text, -1) {
		name, rest := c.text[max(at[2], at[4]):max(at[3], at[5])], c.text[at[1]:]
		if name[0] == '.' || !IsName(name) && !loginName.MatchString(name) { // a dot begins the end of a field: spec.env[0].secret
			continue
		}
		m := valueAfter.FindStringSubmatchIndex(rest[:min(len(rest), maxSecret)])
		if m == nil {
			continue
		}
		from, to := firstGroup(m)
		prose := !strings.Contains(c.text[at[0]:at[1]], "=") && kindOf(name) != password && sentence.MatchString(rest)
		value := rest[from:to]
		if strings.HasPrefix(rest[to:], ")") && standsFor(value+")") || strings.HasPrefix(rest[to:], "}") && standsFor(value+"}") {
			continue
		}
		if !prose && !standsFor(value) && (kindOf(name) == password && !answer.MatchString(value) || under(name, value)) {
			c.add(at[1]+from, at[1]+to)
		}
	}
}

// firstGroup is the range of the first group that took part in a match.
func firstGroup(match []int) (from, to int) {
	i := 2 + slices.IndexFunc(match[2:], func(at int) bool { return at >= 0 })
	return match[i], match[i+1]
}

// cover is a text with the bytes that are to be masked.
type cover struct {
	text   string
	hidden []bool // nil: none is
}

func (c *cover) add(from, to int) {
	if c.hidden == nil {
		c.hidden = make([]bool, len(c.text))
	}
	for i := from; i < to; i++ {
		c.hidden[i] = true
	}
}

// groups covers the group of each match that holds a secret.
func (c *cover) groups(form *regexp.Regexp, isSecret func(string) bool) {
	for _, at := range form.FindAllStringSubmatchIndex(c.text, -1) {
		if from, to := firstGroup(at); isSecret(c.text[from:to]) {
			c.add(from, to)
		}
	}
}

// String has one mask for each stretch of hidden bytes.
func (c *cover) String() string {
	if c.hidden == nil {
		return c.text
	}
	var b strings.Builder
	for i, hidden := range c.hidden {
		switch {
		case !hidden:
			b.WriteByte(c.text[i])
		case i == 0 || !c.hidden[i-1]:
			b.WriteString(Masked)
		}
	}
	return strings.ToValidUTF8(b.String(), "")
}
