package failure

import (
	"regexp"
	"slices"
	"strings"
)

var (
	anyClass = regexp.MustCompile(`\b(?:[a-z_]\w*\.)*[A-Z][\w$]*(?:Exception|Error)\b`)
	jdkClass = regexp.MustCompile(`^java\.(?:lang|io|net|nio\.file|util|util\.concurrent)\.\w+$`)
	exitCode = regexp.MustCompile(`\b(?:exited with|ended with exit) code \d{1,3}\b`)
)

// Essence is what a text says about the kind of a failure, without anything that a job's data can be in: the sentences of the
// table, an exit code, the class of the exception, and the phrases by which the table knows it. Empty: it has none of them.
func Essence(text string) string { return EssenceWith(text, func(string) bool { return true }) }

// KnowsClass reports whether the table names a class of the JDK.
func KnowsClass(class string) bool {
	return jdkClass.MatchString(class) && slices.ContainsFunc(Rows(), func(r Row) bool { return len(r.Classes) > 0 && matchesClass(r.Classes, class) })
}

// EssenceWith is Essence with the first of the names in a text that is known to be a class.
func EssenceWith(text string, isClass func(name string) bool) string {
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
	class, names := "", anyClass.FindAllString(text, -1)
	if i := slices.IndexFunc(names, isClass); i >= 0 {
		class = names[i]
	}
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
