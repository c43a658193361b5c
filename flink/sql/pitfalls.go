package sql

import (
	"regexp"
	"slices"
)

var (
	quotedInPattern = regexp.MustCompile(`'[^']*'`)
	offsetInPattern = regexp.MustCompile(`[XxZzOV]`)
)

// DroppedOffsets are the calls that read a time by a pattern with an offset. Flink takes the time as if it had none.
func (s Script) DroppedOffsets() (found []Position) {
	for _, step := range slices.Concat(s.Steps, s.Queries) {
		p := parsing{text: step.source, places: newPlaces(step.source)}
		words := p.words()
		var open []int // the parentheses around a word
		for i, t := range words {
			switch {
			case p.word(t) == "(":
				open = append(open, i)
			case len(open) == 0:
			case p.word(t) == ")":
				open = open[:len(open)-1]
			case p.isPatternWithOffset(words[open[len(open)-1]:i+1]) && open[len(open)-1] > 0:
				if call := words[open[len(open)-1]-1]; slices.Contains([]string{"TO_TIMESTAMP", "TO_TIMESTAMP_LTZ"}, p.word(call)) {
					found = append(found, step.within(p.places.at(call.start)))
				}
			}
		}
	}
	return found
}

var timeOfDayInPattern = regexp.MustCompile(`[Hh]+\W?mm`) // the name of a zone has none

// isPatternWithOffset takes the tokens of a call from its parenthesis, and judges the last one.
func (p *parsing) isPatternWithOffset(call []token) bool {
	last := call[len(call)-1]
	if last.kind != literal || last.open || p.word(call[len(call)-2]) != "," {
		return false
	}
	letters := quotedInPattern.ReplaceAllString(p.value(last), "")
	return timeOfDayInPattern.MatchString(letters) && offsetInPattern.MatchString(letters)
}

// within is a position in a statement as one in its script.
func (s Step) within(at Position) Position {
	if at.Line == 1 {
		at.Column += s.Column - 1
	}
	return Position{Line: s.Line + at.Line - 1, Column: at.Column}
}

// FunctionsInPython are the statements that declare one.
func (s Script) FunctionsInPython() (found []Position) {
	for _, step := range s.Steps {
		p := parsing{text: step.source}
		kind, _, rest := p.creates(p.words())
		language := slices.IndexFunc(rest, func(t token) bool { return p.word(t) == "LANGUAGE" })
		if kind == "FUNCTION" && language >= 0 && p.begins(rest[language:], "LANGUAGE PYTHON") {
			found = append(found, step.Position)
		}
	}
	return found
}
