package manifest

import (
	"bytes"
	"regexp"
	"unicode/utf8"
)

var (
	// A web page or a chat puts one after a colon, or into an indent.
	misplacedNoBreakSpace = regexp.MustCompile(`(?m)^[ \t-]*(?:"?[\w./-]+"?:)?(\x{00A0})`)
	commentInJSON         = regexp.MustCompile(`(?m)^(?:[^"\n/]|"(?:[^"\\\n]|\\.)*")*(//|/\*)`)
	beginsAsJSON          = regexp.MustCompile(`^\x{FEFF}?\s*(\{|//|/\*)`)
)

// findHiddenCauses names what a parser stumbles over without naming it. It is only for a file that has faults.
func findHiddenCauses(file string, data []byte) (causes Faults) {
	add := func(found []int, text string) {
		if found != nil {
			before := data[:found[2]]
			column := 1 + utf8.RuneCount(before[bytes.LastIndexByte(before, '\n')+1:])
			causes = append(causes, &Fault{File: file, Line: 1 + bytes.Count(before, []byte("\n")), Col: column, Text: text})
		}
	}
	add(misplacedNoBreakSpace.FindSubmatchIndex(data), "this is a no-break space, which YAML takes for a letter: write a plain space")
	if beginsAsJSON.Match(data) {
		add(commentInJSON.FindSubmatchIndex(data), "JSON has no comments: remove this one, or begin it with # as in YAML")
	}
	return causes
}
