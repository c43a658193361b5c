package printable

import (
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"
)

func TestControlAndDirectionCharactersAreWrittenOut(t *testing.T) {
	for text, want := range map[string]string{
		"a\x1b[2J\x07\x00\x7f\u009b":        `a\x1b[2J\x07\x00\x7f\x9b`,
		"from\u202eevil\u2066\u200f\u061c":  `from\u202eevil\u2066\u200f\u061c`,
		"one\u2028two\u2029three\u0085four": `one\u2028two\u2029three\x85four`,
		"safe\rover it":                     `safe\x0dover it`,
		"one\r\n\ttwo\n":                    "one\n\ttwo\n",
		"half \xe2\x80":                     "half \uFFFD",
	} {
		if got := Lines(text); got != want {
			t.Errorf("%q reads %q, want %q", text, got, want)
		}
	}
	if got := Line("one\ntwo"); got != `one\x0atwo` {
		t.Errorf("a line break in a line reads %q", got)
	}
}

func TestTheTextOfAnyLanguageStays(t *testing.T) {
	for _, text := range []string{"👩\u200d👩\u200d👧 ❤\ufe0f", "فشل الاتصال", "می\u200cخواهم", "החיבור נכשל", "Läuft\u00a0schön", "接続に失敗", `C:\x1b`} {
		if got := Lines(text); got != text {
			t.Errorf("%q reads %q", text, got)
		}
	}
}

func TestAnyTextBecomesPrintableInOneCall(t *testing.T) {
	piece := rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{"\x1b", "\r", "\n", "\u009b", "\u202e", "\u2029", "\xe2", "\x80\xae", "\xc2"}))
	rapid.Check(t, func(t *rapid.T) {
		text := strings.Join(rapid.SliceOf(piece).Draw(t, "text"), "")
		if line := Line(text); !utf8.ValidString(line) || strings.ContainsFunc(line, MustEscape) || Line(line) != line {
			t.Fatalf("%q reads %q", text, line)
		}
		lines := Lines(text)
		if strings.Count(lines, "\n") != strings.Count(text, "\n") || strings.ContainsFunc(strings.ReplaceAll(lines, "\n", ""), MustEscape) || Lines(lines) != lines {
			t.Fatalf("%q reads %q", text, lines)
		}
	})
}
