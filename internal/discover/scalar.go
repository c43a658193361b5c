package discover

import (
	"fmt"
	"math/big"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// kind is what a value looks like. Those of one field are a set.
type kind int

const (
	plainText kind = 1 << iota
	boolean
	number
	commaNumber // as in 7,25
	date
	timeOfDay
	localTime // without a zone
	utcTime   // ends in Z
	offsetTime
)

const (
	maxPrecision   = 38
	usualPrecision = 18 // Flink holds it in a long
	spareDigits    = 3  // for a later value that is larger
	leastScale     = 2
	mostExactScale = 9 // more digits are those of a floating point number
)

var (
	numberForm   = regexp.MustCompile(`^-?(0|[1-9]\d*)(?:\.(\d+))?([eE][+-]?\d{1,3})?$`)
	commaForm    = regexp.MustCompile(`^-?(0|[1-9]\d*),(\d{1,2})$`)
	dateTimeForm = regexp.MustCompile(`^(\d{4}-\d\d-\d\d)([T ])(\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?( ?(?:Z|[+-]\d\d(?::?\d\d)?))?$`)
)

// scalars is what the values of one field have in common.
type scalars struct {
	kinds kind
	count int

	digits, scale int // the most before and after the point
	hasExponent   bool
	exceedsLong   bool
	exceedsDouble bool // a DOUBLE would not give a value back
	quoted        int  // numbers that were texts in JSON
	quotedScales  map[int]bool
	endsInZero    bool // the fraction of such a text does
	notMillis     bool // a number is no plausible time in milliseconds

	hasT, hasSpace bool // between date and time
	fraction       int  // the most digits of a second
}

func (s *scalars) addKind(k kind) { s.kinds, s.count = s.kinds|k, s.count+1 }

// addText takes a value that has no type of its own. In JSON, a text of digits or "true" is meant as a text.
func (s *scalars) addText(text string, isJSON bool) {
	switch parts := dateTimeForm.FindStringSubmatch(text); {
	case numberForm.MatchString(text) && !strings.ContainsAny(text, "eE") && isJSON:
		s.addQuotedNumber(text)
	case numberForm.MatchString(text) && !isJSON && (strings.Contains(text, ".") || !strings.ContainsAny(text, "eE")): // 12e345 is an id
		s.addNumber(text)
	case commaForm.MatchString(text) && !isJSON:
		s.addNumber(strings.Replace(text, ",", ".", 1))
		s.kinds |= commaNumber
	case !isJSON && (strings.EqualFold(text, "true") || strings.EqualFold(text, "false")):
		s.addKind(boolean)
	case isTime(time.DateOnly, text):
		s.addKind(date)
	case len(text) == len(time.TimeOnly) && isTime(time.TimeOnly, text):
		s.addKind(timeOfDay)
	case parts != nil && isTime(time.DateTime, parts[1]+" "+parts[3]):
		s.addDateTime(parts[2], parts[4], parts[5])
	default:
		s.addKind(plainText)
	}
}

func isTime(layout, text string) bool {
	_, err := time.Parse(layout, text)
	return err == nil
}

func (s *scalars) addDateTime(separator, fraction, zone string) {
	s.hasT, s.hasSpace, s.fraction = s.hasT || separator == "T", s.hasSpace || separator == " ", max(s.fraction, len(fraction))
	switch zone {
	case "":
		s.addKind(localTime)
	case "Z":
		s.addKind(utcTime)
	default:
		s.addKind(offsetTime)
	}
}

func (s *scalars) addQuotedNumber(text string) {
	s.addNumber(text)
	_, fraction, _ := strings.Cut(text, ".")
	if s.quotedScales == nil {
		s.quotedScales = map[int]bool{}
	}
	s.quoted++
	s.quotedScales[len(fraction)], s.endsInZero = true, s.endsInZero || strings.HasSuffix(fraction, "0")
}

// Times in milliseconds from 2001 to 2100.
const earliestMillis, latestMillis = 1e12, 4.1e12

func (s *scalars) addNumber(text string) {
	parts := numberForm.FindStringSubmatch(text)
	if parts == nil || len(text) > 200 {
		s.addKind(plainText)
		return
	}
	s.addKind(number)
	exponent, _ := strconv.Atoi(strings.TrimLeft(parts[3], "eE"))
	s.hasExponent = s.hasExponent || parts[3] != ""
	s.digits, s.scale = max(s.digits, len(parts[1])+exponent), max(s.scale, len(parts[2])-exponent)
	whole, err := strconv.ParseInt(text, 10, 64)
	s.exceedsLong, s.notMillis = s.exceedsLong || err != nil, s.notMillis || whole < earliestMillis || whole > latestMillis
	exact, _ := new(big.Rat).SetString(text)
	rounded, err := strconv.ParseFloat(text, 64)
	shortest, isFinite := new(big.Rat).SetString(strconv.FormatFloat(rounded, 'g', -1, 64))
	s.exceedsDouble = s.exceedsDouble || err != nil || !isFinite || exact.Cmp(shortest) != 0
}

// guess is the type of a field, and what a person should know of it.
type guess struct {
	typ, note string
	// computed gives the value that the field stands for, where the format can read it only as a text. It takes the field's name.
	computed       func(field string) string
	suffix, whatIs string
}

// guess chooses a type. readsT: the table's format reads a T between date and time, and no space.
func (s *scalars) guess(readsT bool) guess {
	switch s.kinds {
	case 0:
		return guess{typ: "STRING", note: "has no value in any record, so its type is a guess"}
	case boolean:
		return guess{typ: "BOOLEAN"}
	case number:
		return s.guessNumber()
	case number | commaNumber:
		typ := s.guessNumber().typ
		return guess{typ: "STRING", suffix: "_number", whatIs: "as a number, since it has a decimal comma", computed: func(field string) string {
			return fmt.Sprintf("CAST(REPLACE(%s, ',', '.') AS %s)", field, typ)
		}}
	case date:
		return guess{typ: "DATE"}
	case timeOfDay:
		return guess{typ: "TIME(0)"}
	case localTime, utcTime, offsetTime, utcTime | offsetTime:
		return s.guessTime(readsT)
	default:
		return s.guessText()
	}
}

func (s *scalars) guessText() guess {
	if s.kinds&plainText == 0 || s.kinds&number != 0 && s.quoted == 0 {
		return guess{typ: "STRING", note: "has values of several types"}
	}
	return guess{typ: "STRING"}
}

func (s *scalars) guessNumber() guess {
	scale := max(s.scale, leastScale)
	isAlwaysText := s.quoted == s.count
	isIDOrVersion := s.scale == 0 || len(s.quotedScales) > 1 && s.endsInZero
	var g guess
	switch isFloating := s.hasExponent || s.scale > mostExactScale; {
	case isAlwaysText && isIDOrVersion:
		return guess{typ: "STRING"}
	case !s.exceedsLong && !s.notMillis:
		return guess{typ: "BIGINT", note: "may be a time in milliseconds, which TO_TIMESTAMP_LTZ(…, 3) reads"}
	case !s.exceedsLong:
		return guess{typ: "BIGINT"}
	case isFloating && !s.exceedsDouble:
		return guess{typ: "DOUBLE"}
	case s.scale == 0 && s.digits <= maxPrecision:
		return guess{typ: fmt.Sprintf("DECIMAL(%d, 0)", maxPrecision), note: "is too wide for BIGINT"}
	case s.digits+s.scale > maxPrecision:
		return guess{typ: "STRING", note: "has more digits than any number of Flink"}
	case s.digits+spareDigits+scale <= usualPrecision:
		g.typ = fmt.Sprintf("DECIMAL(%d, %d)", usualPrecision, scale)
	default:
		scale = min(scale, maxPrecision-s.digits)
		g.typ = fmt.Sprintf("DECIMAL(%d, %d)", maxPrecision, scale)
	}
	g.note = fmt.Sprintf("has at most %s after the point. Flink rounds a later value with more than %d", counted(s.scale, "digit"), scale)
	if isAlwaysText {
		g.note = "is a number in quotes, and " + g.note
	}
	return g
}

func (s *scalars) guessTime(readsT bool) guess {
	precision := 3
	if s.fraction > precision {
		precision = (s.fraction + 2) / 3 * 3
	}
	isReadByFormat := s.hasT == readsT && s.hasSpace != readsT
	switch {
	case s.kinds == localTime && isReadByFormat:
		return guess{typ: fmt.Sprintf("TIMESTAMP(%d)", precision), note: "has no time zone"}
	case s.kinds == utcTime && isReadByFormat:
		return guess{typ: fmt.Sprintf("TIMESTAMP_LTZ(%d)", precision)}
	case s.kinds == localTime:
		return guess{typ: "STRING", suffix: "_ts", whatIs: "as a time without a zone, in a form that the format cannot read", computed: func(field string) string {
			return fmt.Sprintf("CAST(REPLACE(%s, 'T', ' ') AS TIMESTAMP(%d))", field, precision)
		}}
	}
	const whatIs = "as an instant, to the millisecond: the format reads no offset. It is NULL for a text without an offset"
	return guess{typ: "STRING", suffix: "_ltz", whatIs: whatIs, computed: instantOf}
}

// instantOf reads Z, +01, +0100 and +01:00. Of Flink's functions only UNIX_TIMESTAMP heeds an offset, and that gives whole seconds.
// It ignores what follows its pattern.
func instantOf(field string) string {
	return fmt.Sprintf(`CASE WHEN REGEXP(%s, ':\d\d(\.\d+)? ?(Z|[+-][\d:]+)$') THEN TO_TIMESTAMP_LTZ(
    UNIX_TIMESTAMP(REGEXP_REPLACE(%[1]s, '\.\d+|[T :]', '') || '00', 'yyyy-MM-ddHHmmssXX') * 1000
    + CAST(RPAD(REGEXP_EXTRACT(%[1]s || '.0', '\.(\d+)', 1), 3, '0') AS INT), 3) END`, field)
}
