package inspect

import (
	"bytes"
	"regexp"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/secret"
	"github.com/waterwheel-io/waterwheel/internal/printable"
)

// maxLine is where a line is cut, in bytes.
const maxLine = 16 << 10

var (
	keyBegins = regexp.MustCompile(`-----BEGIN [A-Z0-9 ]*PRIVATE KEY`)
	inKey     = regexp.MustCompile(`^\s*(?:[A-Za-z0-9+/=]*|[\w-]+: \S+)\s*$`)
)

// lines cuts a log into lines, and passes them on masked and printable.
type lines struct {
	prefix string
	mask   mask
	emit   func([]byte) error

	rest  []byte // of a line without its end yet
	skips bool   // the rest of a line that was cut
	key   bool   // a private key goes on in the next lines
	out   []byte
}

// Write implements io.Writer.
func (w *lines) Write(p []byte) (int, error) {
	for part := range bytes.Lines(p) {
		part, whole := bytes.CutSuffix(part, []byte("\n"))
		if !w.skips {
			w.rest = append(w.rest, part[:min(len(part), maxLine+1-len(w.rest))]...)
		}
		switch {
		case len(w.rest) > maxLine:
			w.add(string(w.rest[:maxLine]) + "…") // masks know a secret that is cut by this sign
			w.skips = true
		case whole && !w.skips:
			w.add(string(w.rest))
		}
		w.skips = w.skips && !whole
		if len(w.out) >= maxData {
			if err := w.flush(); err != nil {
				return 0, err
			}
		}
	}
	return len(p), w.flush()
}

func (w *lines) add(line string) {
	w.rest, line = w.rest[:0], strings.TrimSuffix(line, "\r")
	if w.key = w.key && inKey.MatchString(line); w.key {
		line = secret.Masked
	} else {
		w.key = strings.Contains(line, "-----BEGIN") && keyBegins.MatchString(line) && !strings.Contains(line, "-----END")
		line = w.mask(line)
	}
	w.out = append(append(append(w.out, w.prefix...), printable.Line(line)...), '\n')
}

func (w *lines) flush() error {
	if len(w.out) == 0 {
		return nil
	}
	out := w.out
	w.out = nil
	return w.emit(out)
}

// Close passes on a last line that has no end.
func (w *lines) Close() error {
	if len(w.rest) > 0 {
		w.add(string(w.rest))
	}
	return w.flush()
}
