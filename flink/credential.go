package flink

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// credentialFormats are the written forms of secrets that can be told by their
// form alone. No guess is made from how random a text looks.
var credentialFormats = []struct {
	what  string
	needs []string // one of these is in each text of that form, in lower case: a search for them is much cheaper than the form
	form  *regexp.Regexp
}{
	{"an AWS access key", []string{"akia", "asia"}, regexp.MustCompile(`\b(AKIA|ASIA)[A-Z0-9]{16}\b`)},
	{"a private key", []string{"-----begin"}, regexp.MustCompile(`-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----`)},
	{"a JSON Web Token", []string{"eyj"}, regexp.MustCompile(`\beyJ[A-Za-z0-9_-]{8,}\.eyJ[A-Za-z0-9_-]{8,}\.`)},
	{"a GitHub token", []string{"ghp_", "gho_", "ghu_", "ghs_", "ghr_", "github_pat_"}, regexp.MustCompile(`\b(gh[pousr]_[A-Za-z0-9]{30,}|github_pat_[A-Za-z0-9_]{22,})`)},
	{"a GitLab token", []string{"glpat-"}, regexp.MustCompile(`\bglpat-[A-Za-z0-9_-]{20,}`)},
	{"a Slack token", []string{"xox"}, regexp.MustCompile(`\bxox[abeoprs]-[A-Za-z0-9-]{10,}`)},
	{"a Google API key", []string{"aiza"}, regexp.MustCompile(`\bAIza[A-Za-z0-9_-]{35}`)},
	{"a Google OAuth token", []string{"ya29."}, regexp.MustCompile(`\bya29\.[A-Za-z0-9_-]{20,}`)},
	{"a Stripe key", []string{"k_live_"}, regexp.MustCompile(`\b[sr]k_live_[A-Za-z0-9]{16,}`)},
	{"an Azure storage key", []string{"accountkey", "sharedaccesskey"}, regexp.MustCompile(`(?i)\b(AccountKey|SharedAccessKey)=[A-Za-z0-9+/=]{16,}`)},
	{"a signed URL", []string{"sig"}, regexp.MustCompile(`(?i)[?&](sig|x-amz-signature|x-goog-signature)=[A-Za-z0-9%+/=]{16,}`)},
	{"an authorization header", []string{"bearer", "basic"}, regexp.MustCompile(`(?i)\b(bearer|basic)\s+[A-Za-z0-9._~+/=-]{16,}`)},
	{"a URL with a password", []string{"://"}, regexp.MustCompile(`[A-Za-z][A-Za-z0-9+.-]*://[^/\s:@]*:[^/\s@]*[^/\s@$][^/\s@]*@`)},
	{"a password", []string{"pass", "pwd", "secret", "key", "token"}, regexp.MustCompile(
		`(?i)\b(password|passwd|pwd|passphrase|secret|secret[_.-]?key|access[_.-]?key|api[_.-]?key|auth[_.-]?token)["']?\s*[=:]\s*["']?[^\s"'$&;,]`)},
}

// credentialWords end the name of a key or a flag whose value is a secret,
// written as words joined by hyphens.
var credentialWords = []string{
	"password", "passwd", "passphrase", "secret", "secret-key", "access-key", "access-key-id", "access-key-secret",
	"secret-access-key", "private-key", "account-key", "api-key", "apikey", "token", "credential", "credentials",
	"jaas-config", "sasl-jaas", "basic-auth", "encryption-key",
}

// credentialPrefixes begin such names where the end is somebody's own word.
var credentialPrefixes = []string{"fs-azure-account-key-"}

// references stand for something that is kept elsewhere.
var references = regexp.MustCompile(`\$(\{[^{}]+\}|\([^()]+\))`)

// secretUnder reports whether a value is a secret when its name is a usual one for secrets: it neither refers to one nor
// is the answer to a question, as in --use-token=true.
func secretUnder(value string) bool {
	return value != "" && value != "true" && value != "false" && !references.MatchString(value)
}

// credentialIn says which known kind of credential is written in a text; empty: none.
func credentialIn(text string) string {
	if strings.Contains(text, "$") {
		text = references.ReplaceAllString(text, "$$")
	}
	lower := strings.ToLower(text)
	plain := isASCII(text) // other letters can stand for those of a form
	for _, c := range credentialFormats {
		if (!plain || hasAny(lower, c.needs)) && c.form.MatchString(text) {
			return c.what
		}
	}
	return ""
}

func isASCII(text string) bool {
	for i := range len(text) {
		if text[i] >= utf8.RuneSelf {
			return false
		}
	}
	return true
}

func hasAny(text string, parts []string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(text, part) })
}

// credentialName reports whether a configuration key or a flag, without its
// dashes, is a usual name for a secret.
func credentialName(name string) bool {
	words := hyphenated(name)
	for _, p := range credentialPrefixes {
		if strings.HasPrefix(words, p) {
			return true
		}
	}
	for _, w := range credentialWords {
		if words == w || strings.HasSuffix(words, "-"+w) {
			return true
		}
	}
	return false
}

// assignsCredential reports whether one of the words of a text, such as
// -Djavax.net.ssl.keyStorePassword=…, assigns to a usual name for a secret.
func assignsCredential(text string) bool {
	for word := range strings.FieldsSeq(text) {
		name, value, assigned := strings.Cut(word, "=")
		if assigned && secretUnder(value) && credentialName(strings.TrimLeft(name, "-")) {
			return true
		}
	}
	return false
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

// masked stands for a value that must not be repeated to anybody.
func masked(value string) string { return fmt.Sprintf("(hidden, %d bytes)", len(value)) }
