package inspect

import (
	"bytes"
	"regexp"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/secret"
	"github.com/waterwheel-io/waterwheel/internal/joblog"
	"github.com/waterwheel-io/waterwheel/internal/printable"
)

// maxLine is where a line is cut, in bytes.
const maxLine = 16 << 10

// maxRecord is the same for a line of a JSON log, which has a whole stack trace.
const maxRecord = 256 << 10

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
			w.rest = append(w.rest, part[:min(len(part), maxRecord+1-len(w.rest))]...)
		}
		switch {
		case len(w.rest) > maxLine && !bytes.HasPrefix(w.rest, []byte(joblog.JSONStart)), len(w.rest) > maxRecord:
			w.addRecord(joblog.Text(string(w.rest)) + cutSign)
			w.skips = true
		case whole && !w.skips:
			w.addRecord(joblog.Text(string(w.rest)))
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

// cutSign ends a line that was cut. Masks know by it that a secret may be cut too.
const cutSign = "…"

// addRecord adds the lines of what stood in one line of the log.
func (w *lines) addRecord(text string) {
	w.rest = w.rest[:0]
	for line := range strings.SplitSeq(text, "\n") {
		if len(line) > maxLine {
			line = line[:maxLine] + cutSign
		}
		w.add(strings.TrimSuffix(line, "\r"))
	}
}

func (w *lines) add(line string) {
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
		w.addRecord(joblog.Text(string(w.rest)))
	}
	return w.flush()
}
