package secret

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// kind is what the name of an option says about its value.
type kind int

const (
	ordinary kind = iota
	password
	key   // a key or a token, or the path of a file that has it
	pair  // user:password, or what key is
	login // a line of JAAS, whose own options tell
)

// endings end the names of secrets, without their separators. One that begins with a hyphen is a word of its own.
var endings = []struct {
	kind  kind
	words []string
}{
	{password, []string{"password", "passwd", "passphrase", "storepass", "keypass"}},
	{key, []string{
		"-pwd", "-pass", "-token", "authtoken", "accesstoken", "sessiontoken", "secret", "secretkey", "accesskey", "accesskeyid",
		"privatekey", "accountkey", "apikey", "encryptionkey", "keystorekey", "licensekey", "credentialskey",
	}},
	{pair, []string{"credential", "credentials", "basicauth", "authuserinfo"}},
	{login, []string{"jaasconfig", "sasljaas"}},
}

// azureAccount ends the name of an option that holds for one storage account.
var azureAccount = regexp.MustCompile(`-[a-z0-9]+-(dfs|blob)-core-.*$`)

func kindOf(name string) kind {
	words := "-" + hyphenated(name)
	if strings.Contains(words, "fs-azure-account-key-") { // the account's name follows
		return key
	}
	if strings.Contains(words, "fs-azure-") {
		words = azureAccount.ReplaceAllString(words, "")
	}
	joined := strings.ReplaceAll(words, "-", "")
	for _, e := range endings {
		if slices.ContainsFunc(e.words, func(end string) bool { return strings.HasSuffix(words, end) || strings.HasSuffix(joined, end) }) {
			return e.kind
		}
	}
	return ordinary
}

// IsName reports whether an option, a flag or a variable of this name usually holds a secret.
func IsName(name string) bool { return kindOf(name) != ordinary }

var (
	// references stand for something that is kept elsewhere.
	references = regexp.MustCompile(`\$(?:\{[^{}]+\}|\([^()]+\))`)
	// answer is the value of a switch, as in --use-token=true, or fills an option that a login requires and does not read.
	answer = regexp.MustCompile(`(?i)^(true|false|yes|no|on|off|none|null|unused|\d{0,2})$`)
	// filePath has a first directory in lower case, which a key in Base64 hardly has.
	filePath = regexp.MustCompile(`^(file:/*|\.)?/[a-z]+([/.][\w.-]+)+$`)
	jaas     = regexp.MustCompile(`(?i)^\s*[\w.$()]+\s+(required|requisite|sufficient|optional)\b`)

	// loginName holds a secret only if its value has the form of loginValue: user:password, or a header.
	loginName  = regexp.MustCompile(`(?i)(auth|authorization|login|user.?info|^-u|^--user)$`)
	loginValue = regexp.MustCompile(`^(?:[\w.@$()-]+:|(?i:bearer|basic|token|apikey) )([^\s/:]\S*)$`)
)

// ReplaceReferences puts a value in the place of each variable.
func ReplaceReferences(text, value string) string {
	return references.ReplaceAllLiteralString(text, value)
}

// under reports whether a value is a secret because of its name.
func under(name, value string) bool {
	if name == "" {
		return false
	}
	k := kindOf(name)
	if k == pair || k == ordinary && strings.ContainsAny(value, ": ") && loginName.MatchString(name) {
		if match := loginValue.FindStringSubmatch(value); match != nil {
			isPort := k == ordinary && len(match[1]) <= 5 && strings.Trim(match[1], "0123456789") == ""
			return !isPort && !references.MatchString(match[1]) && !isPlaceholder(match[1], false)
		}
	}
	switch {
	case k == ordinary, k == login && jaas.MatchString(value), k != password && filePath.MatchString(value):
		return false
	}
	return !answer.MatchString(value) && !references.MatchString(value)
}

var (
	// placeholder is a mask, a gap of a template or a shell, or a part of a pattern.
	placeholder = regexp.MustCompile(`^([*.%?…#_$]+|<.*>|\{.*\}|\[\w+\]|%s|\$[A-Z_][A-Z0-9_]*|\$\d.*|\(*(\?.*|\[.*\]\)?[*+{].*|\[\^.*|\\+[A-Za-z][*+{].*|\.[*+].*))$`)
	example     = regexp.MustCompile(`(?i)^(x+|redacted|hidden|masked|(my|your)?[-_ ]?(pass|password|pwd?|secret|token))$`)
)

// isPlaceholder reports whether a part of a longer text only shows where a secret would be.
func isPlaceholder(value string, prose bool) bool {
	return placeholder.MatchString(value) || prose && example.MatchString(value)
}

// hyphenated writes s3a.secretKey, S3A_SECRET_KEY and s3a.secret-key alike.
func hyphenated(name string) string {
	var b strings.Builder
	lower := false
	for _, r := range name {
		switch {
		case r == '.' || r == '_' || r == '-':
			b.WriteByte('-')
			lower = false
			continue
		case unicode.IsUpper(r) && lower:
			b.WriteByte('-')
		}
		lower = unicode.IsLower(r) || unicode.IsDigit(r)
		b.WriteRune(unicode.ToLower(r))
	}
	return b.String()
}
