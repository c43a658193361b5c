package joblog

import (
	"strconv"
	"strings"
)

// JSONStart begins each record of a Flink that logs JSON.
const JSONStart = `{"timestamp":"`

// recordParts are the values of such a record in their order: what stands before each, and what follows it in a text log.
var recordParts = []struct{ key, then string }{
	{JSONStart, " "}, {`,"level":"`, " "}, {`,"logger":"`, " ["}, {`,"thread":"`, "] - "}, {`,"message":"`, "\n"}, {`,"exception":"`, ""},
}

// partsUpToMessage are those that each record has.
const partsUpToMessage = 5

// Text is a line of a JSON log as a text log has it: in several lines, and without the escapes that would hide a secret from its
// mask. The line may be cut anywhere. Other lines stay as they are.
func Text(line string) string {
	if !strings.HasPrefix(line, JSONStart) {
		return line
	}
	var text strings.Builder
	rest, separator, read := line, "", 0
	for _, part := range recordParts {
		escaped, found := strings.CutPrefix(rest, part.key)
		if !found {
			break
		}
		text.WriteString(separator)
		rest, separator, read = unescape(&text, escaped), part.then, read+1
	}
	if isOtherJSON := strings.HasSuffix(rest, "}") && (rest != "}" || read < partsUpToMessage); isOtherJSON {
		return line
	}
	return strings.TrimSuffix(text.String(), "\n")
}

// TextOfTail is Text for the last bytes of a log, which may begin inside a record.
func TextOfTail(tail string) string {
	lines := strings.Split(tail, "\n")
	if _, fromNextLine, found := strings.Cut(lines[0], `\n`); found && isEndOfRecord(lines[0]) {
		var text strings.Builder
		rest := unescape(&text, fromNextLine)
		if exception, has := strings.CutPrefix(rest, recordParts[len(recordParts)-1].key); has {
			text.WriteString("\n")
			unescape(&text, exception)
		}
		lines[0] = text.String()
	}
	for i, line := range lines {
		lines[i] = Text(line)
	}
	return strings.Join(lines, "\n")
}

func isEndOfRecord(line string) bool {
	return strings.HasSuffix(line, `"}`) && !strings.HasPrefix(line, JSONStart)
}

var escapes = map[byte]byte{'b': '\b', 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t'}

// unescape writes a JSON string up to its closing quote, and returns what follows. An escape that is cut is left out.
func unescape(to *strings.Builder, s string) (rest string) {
	for {
		i := strings.IndexAny(s, `"\`)
		if i < 0 {
			to.WriteString(s)
			return ""
		}
		to.WriteString(s[:i])
		if s[i] == '"' || i+1 == len(s) {
			return s[i+1:]
		}
		kind := s[i+1]
		switch s = s[i+2:]; {
		case kind == 'u' && len(s) < 4:
			return ""
		case kind == 'u': // Log4j escapes only control characters
			code, _ := strconv.ParseUint(s[:4], 16, 16)
			to.WriteRune(rune(code))
			s = s[4:]
		case escapes[kind] != 0:
			to.WriteByte(escapes[kind])
		default:
			to.WriteByte(kind)
		}
	}
}
