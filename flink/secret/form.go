package secret

import (
	"encoding/base64"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

const loginInURL = "a URL with a password"

// tokens are secrets wherever they stand.
var tokens = []struct {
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
	// SQL Server has braces around a password with special characters. Without those, braces are the gap of a template.
	{loginInURL, []string{"password={"}, regexp.MustCompile(`(?i)jdbc:sqlserver:\S*password=\{[^{}]*[;@!#=&^][^{}]*\}`)},
	{"a signed URL", []string{"sig"}, regexp.MustCompile(`(?i)[?&](sig|x-amz-signature|x-goog-signature)=[A-Za-z0-9%+/=]{16,}`)},
}

var (
	header = regexp.MustCompile(`(?i)\b(bearer|basic) +([A-Za-z0-9._~+/=-]{8,})`)

	// urlLogins have the password as their group. The second is Oracle's.
	urlLogins = []*regexp.Regexp{
		regexp.MustCompile(`\w://(?:[\pL\w.%+~@-]|` + references.String() + `)*:([^/\s@]+)@`),
		regexp.MustCompile(`jdbc:oracle:\w+:[^/\s@:]+/([^/\s@]+)@`),
	}

	// port is followed by parameters, one of which has the @.
	port = regexp.MustCompile(`^\d+[;?,'"]`)
)

// byForm finds the secrets that need no name.
func byForm(text string, prose bool) string {
	lower := strings.ToLower(text)
	has := func(part string) bool { return strings.Contains(lower, part) }
	for _, t := range tokens {
		if slices.ContainsFunc(t.needs, has) && t.form.MatchString(text) {
			return t.what
		}
	}
	switch {
	case (has("bearer ") || has("basic ")) && slices.ContainsFunc(header.FindAllStringSubmatch(text, -1), isHeader):
		return "an authorization header"
	case has("@") && hasURLLogin(text, prose):
		return loginInURL
	}
	return ""
}

func isHeader(match []string) bool {
	if strings.EqualFold(match[1], "bearer") {
		return len(match[2]) >= 16 && strings.ContainsAny(match[2], "0123456789")
	}
	login, err := base64.StdEncoding.DecodeString(match[2])
	return err == nil && utf8.Valid(login) && slices.Contains(login, ':')
}

func hasURLLogin(text string, prose bool) bool {
	for _, form := range urlLogins {
		for _, match := range form.FindAllStringSubmatch(text, -1) {
			password := match[1]
			if !port.MatchString(password) && !references.MatchString(password) && !isPlaceholder(password, prose) {
				return true
			}
		}
	}
	return false
}
