package admin

import (
	"regexp"
	"strings"

	"connectrpc.com/connect/v2"
)

// Limits of an error's text, in bytes.
const (
	maxQuotedValue = 2 << 10 // a path that a command needs stays whole
	keptOfValue    = 100
	maxErrorText   = 32 << 10
	keptOfText     = 3 << 10
)

var (
	quotedValue = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
	bareValue   = regexp.MustCompile(`\S+`)
)

// shortenValues cuts the overlong values that an error repeats, and keeps what it says about them.
func shortenValues(text string) string {
	if len(text) <= maxQuotedValue {
		return text
	}
	if len(text) > maxErrorText { // first, because the search for values is slow
		text = withoutMiddle(text, keptOfText)
	}

	return bareValue.ReplaceAllStringFunc(quotedValue.ReplaceAllStringFunc(text, shortenValue), shortenValue)
}

func shortenValue(value string) string {
	if len(value) <= maxQuotedValue {
		return value
	}

	return withoutMiddle(value, keptOfValue)
}

func withoutMiddle(text string, kept int) string {
	return strings.ToValidUTF8(text[:kept/2]+"…"+text[len(text)-kept/2:], "")
}

func shortenError(long *connect.Error) *connect.Error {
	text := shortenValues(long.Message())
	if text == long.Message() {
		return long
	}
	short := connect.NewError(long.Code(), text)
	for _, detail := range long.Details() {
		short = short.WithDetail(detail)
	}

	return short
}
