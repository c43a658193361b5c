package printable

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// MustEscape reports whether a character is a control character other than the tab, sets the direction of text, or separates lines.
// Joiners and the letters of scripts that run from right to left are ordinary text.
func MustEscape(r rune) bool {
	if r <= unicode.MaxLatin1 {
		return r != '\t' && unicode.IsControl(r)
	}
	return unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}

// Line writes those characters out, as in \x1b and \u202e. Its result is valid UTF-8, and does not change in a second call.
func Line(text string) string {
	if utf8.ValidString(text) && !strings.ContainsFunc(text, MustEscape) {
		return text
	}
	var b strings.Builder
	for _, r := range strings.ToValidUTF8(text, "\uFFFD") {
		switch {
		case !MustEscape(r):
			b.WriteRune(r)
		case r <= unicode.MaxLatin1:
			fmt.Fprintf(&b, `\x%02x`, r)
		default:
			fmt.Fprintf(&b, `\u%04x`, r)
		}
	}
	return b.String()
}

// Lines is Line for a text that keeps its line breaks. Those of Windows become "\n".
func Lines(text string) string {
	lines := strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n")
	for i, line := range lines {
		lines[i] = Line(line)
	}
	return strings.Join(lines, "\n")
}
