package sql

import (
	"regexp"
	"slices"
	"strings"
)

// reserved are words that cannot be names, so their case does not count.
var reserved = strings.Fields(`ALL ALTER AND ARRAY AS BETWEEN BIGINT BOOLEAN BY CASE CAST CHAR COALESCE COUNT CREATE CROSS DATE DAY DECIMAL
	DISTINCT DOUBLE DROP ELSE END EXISTS FALSE FLOAT FOR FROM FULL FUNCTION GROUP HAVING HOUR IN INNER INSERT INT INTEGER INTERVAL INTO IS
	JOIN LATERAL LEFT LIKE LIMIT MAX MIN MINUTE NOT NULL OF ON OR ORDER OUTER OVER PARTITION PRIMARY RIGHT ROW SECOND SELECT SMALLINT STRING
	SUM TABLE THEN TIMESTAMP TINYINT TRUE UNION UNNEST USE VALUES VARCHAR WATERMARK WHEN WHERE WITH`)

// fused matches two of our tokens, with a space between them, that are one token for Flink without it: an operator, a number,
// a name with a $, or a text with a prefix.
var fused = regexp.MustCompile(`(?is)^(?:[<>!] =|[<=-] >|\| \||: :|\{ -|- \}|\. [.\d].*|\d+ \.|\d+e [+-]|u &|(?:[xne&]|_\w+) '.*|\$.* [^,)]+|[^,(]+ \$.*)$`)

// Meaning is the same for two statements that differ in comments, white space and the case of common keywords alone. It is empty
// for Set and Reset.
func (s Step) Meaning() string {
	if s.source == "" {
		return ""
	}
	var b strings.Builder
	var last token
	before, earlier := "", ""
	for _, t := range tokens(s.source) {
		text := s.source[t.start:t.end]
		// The runner knows a statement that it has run by a stored digest, which has comments of the form //.
		if t.kind == comment && (s.Do != Run || !strings.HasPrefix(text, "//")) {
			continue
		}
		if upper := strings.ToUpper(text); t.kind == word && before != "." && before != "$" && !strings.HasPrefix(s.source[t.end:], "$") && slices.Contains(reserved, upper) {
			text = upper
		}
		switch gap := s.source[last.end:t.start]; {
		case t.kind == literal && last.kind == literal && strings.Contains(gap, "\n"): // the text goes on
			b.WriteByte('\n')
		case gap == "" && fused.MatchString(before+" "+text):
		case gap == "" && (before == "+" || before == "-") && fused.MatchString(earlier+" "+before): // an exponent
		default:
			b.WriteByte(' ')
		}
		b.WriteString(strings.TrimSpace(text))
		last, before, earlier = t, text, before
	}
	return b.String()
}
