package joblog

import "bytes"

// Tail is the last n lines of a text. The last line may lack its line end.
func Tail(text []byte, n int) []byte {
	at := len(text)
	for ; n > 0 && at > 0; n-- {
		at = bytes.LastIndexByte(text[:at-1], '\n') + 1
	}
	return text[at:]
}

// WithoutFirstLine drops the rest of a line that was cut. It could be the end of a secret, which no mask would find.
func WithoutFirstLine(text []byte) []byte {
	_, rest, _ := bytes.Cut(text, []byte("\n"))
	return rest
}
