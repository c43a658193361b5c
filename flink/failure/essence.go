package failure

import (
	"regexp"
	"slices"
	"strings"
)

var (
	anyClass = regexp.MustCompile(`\b(?:[a-z_]\w*\.)*[A-Z][\w$]*(?:Exception|Error)\b`)
	exitCode = regexp.MustCompile(`\b(?:exited with|ended with exit) code \d{1,3}\b`)
)

// Essence is what a text says about the kind of a failure, without anything that a job's data can be in: the sentences of the
// table, an exit code, the class of the exception, and the phrases by which the table knows it. Empty: it has none of them.
func Essence(text string) string {
	var sentences, phrases []string
	keep := func(kept []string, part string) []string {
		if part == "" || !strings.Contains(text, part) || slices.ContainsFunc(kept, func(k string) bool { return strings.Contains(k, part) }) {
			return kept
		}
		return append(kept, part)
	}
	table := Rows()
	for _, r := range table {
		sentences = keep(sentences, r.Sentence)
	}
	for _, s := range sentences {
		text = strings.ReplaceAll(text, s, "")
	}
	class := anyClass.FindString(text)
	for _, r := range table {
		for _, phrase := range r.Texts {
			if !strings.Contains(class, phrase) {
				phrases = keep(phrases, phrase)
			}
		}
	}
	parts := slices.Concat(sentences, []string{exitCode.FindString(text), clip(class, maxContext), strings.Join(phrases, " … ")})
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ": ")
}
