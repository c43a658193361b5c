package manifest

import (
	"fmt"

	"github.com/goccy/go-yaml/token"
)

// The parser gives each value its whole path, and takes time with the square of the depth. No manifest comes near these limits.
const (
	maxDepth = 64   // of lists and mappings that need no deeper indentation
	maxPath  = 1024 // bytes of all keys above a value
	// Anchors, tags and "?" hide where a key begins. They are faults anyway, and a small text is parsed to name their field.
	smallText = 4 << 10
	indexSize = len("[12345]")
)

// tooCostly finds the token from which on parsing would cost more than in proportion to the text; nil: there is none.
func (r *reader[M]) tooCostly(tokens token.Tokens, size int) (at *token.Token, why string) {
	var above nesting
	var previous *token.Token
	for _, t := range tokens {
		if what := unsupported[t.Type]; what != "" && size > smallText {
			return t, what
		}
		if t.Type == token.CommentType {
			continue
		}
		if above.follow(previous, t) {
			r.values++
		}
		switch previous = t; {
		case max(above.flow, above.dashes) > maxDepth:
			return t, fmt.Sprintf("nested deeper than %d levels", maxDepth)
		case above.bytes > maxPath:
			return t, fmt.Sprintf("the keys that lead to this value have %d bytes, must have at most %d", above.bytes, maxPath)
		case r.hasTooManyValues():
			return t, fmt.Sprintf("the text has more than %d values", r.form.MaxValues)
		}
	}
	return nil, ""
}

func (r *reader[M]) hasTooManyValues() bool {
	return r.form.MaxValues > 0 && r.values > r.form.MaxValues
}

var unsupported = map[token.Type]string{
	token.AnchorType:     "anchors and aliases are not supported: write the value out",
	token.AliasType:      "anchors and aliases are not supported: write the value out",
	token.TagType:        "tags are not supported: write the plain value",
	token.MappingKeyType: `keys after "?" are not supported: write KEY: VALUE`,
}

// nesting is the keys and list items above a token.
type nesting struct {
	steps        []step
	bytes        int // of all steps
	flow, dashes int // open brackets; dashes in this line
}

// step is a key or an item. It ends at a comma within as many brackets, or else at the next one that is not indented further.
type step struct{ flow, indent, bytes int }

// follow reports whether the token begins a value.
func (n *nesting) follow(previous, t *token.Token) (beginsValue bool) {
	if previous == nil || previous.Position.Line != t.Position.Line {
		n.dashes = 0
	}
	switch t.Type {
	case token.MappingStartType, token.SequenceStartType:
		n.push(step{flow: n.flow, indent: t.Position.Column * 2, bytes: indexSize}, false)
		n.flow++
	case token.MappingEndType, token.SequenceEndType:
		if n.flow > 0 {
			n.popWhile(func(s step) bool { return s.flow == n.flow })
			n.flow--
			n.pop()
		}
		return false
	case token.CollectEntryType:
		n.popWhile(func(s step) bool { return n.flow > 0 && s.flow == n.flow })
	case token.SequenceEntryType:
		n.dashes++
		n.push(step{flow: n.flow, indent: t.Position.Column*2 + 1, bytes: indexSize}, n.flow == 0) // a list may stand right below its key
	case token.MappingValueType:
		if previous != nil {
			n.push(step{flow: n.flow, indent: min(previous.Position.Column, t.Position.Column) * 2, bytes: len(previous.Value) + 1}, n.flow == 0)
		}
		return n.flow == 0
	default:
		return false
	}
	return true
}

func (n *nesting) push(next step, byIndent bool) {
	n.popWhile(func(s step) bool { return byIndent && s.indent >= next.indent })
	n.steps, n.bytes = append(n.steps, next), n.bytes+next.bytes
}

func (n *nesting) popWhile(ends func(step) bool) {
	for len(n.steps) > 0 && ends(n.steps[len(n.steps)-1]) {
		n.pop()
	}
}

func (n *nesting) pop() {
	last := len(n.steps) - 1
	n.steps, n.bytes = n.steps[:last], n.bytes-n.steps[last].bytes
}
