package option

import (
	"math"
	"strconv"
	"strings"
	"time"
)

// SameValue reports whether a Flink version reads two values of an option as the same, such as "1 min" and "60000". Values that
// it cannot read, and those of options that are not its own, are compared as texts.
func SameValue(version, key, a, b string) bool {
	if a == b {
		return true
	}
	line := versions[version][key]
	if now, old := strings.CutPrefix(line, "= "); old {
		line = versions[version][now]
	}
	switch _, kind, _ := strings.Cut(line, "\t"); kind {
	case "duration":
		return same(a, b, ParseDuration)
	case "size":
		return same(a, b, ParseSize)
	case "number":
		return same(a, b, decimal)
	case "word":
		return strings.EqualFold(a, b)
	}
	return false
}

func same[T comparable](a, b string, parse func(string) (T, bool)) bool {
	x, okA := parse(a)
	y, okB := parse(b)
	return okA && okB && x == y
}

func decimal(text string) (float64, bool) {
	n, err := strconv.ParseFloat(text, 64)
	return n, err == nil && strings.Trim(text, "-.0123456789") == ""
}

// ParseDuration reads a duration as each supported Flink does: a whole number and a unit, or milliseconds.
func ParseDuration(text string) (time.Duration, bool) { return amount(text, timeUnits) }

var timeUnits = map[string]time.Duration{
	"": time.Millisecond, "ms": time.Millisecond, "milli": time.Millisecond, "millis": time.Millisecond,
	"millisecond": time.Millisecond, "milliseconds": time.Millisecond,
	"s": time.Second, "sec": time.Second, "secs": time.Second, "second": time.Second, "seconds": time.Second,
	"m": time.Minute, "min": time.Minute, "minute": time.Minute, "minutes": time.Minute,
	"h": time.Hour, "hour": time.Hour, "hours": time.Hour, "d": 24 * time.Hour, "day": 24 * time.Hour, "days": 24 * time.Hour,
}

var sizeUnits = map[string]int64{
	"": 1, "b": 1, "bytes": 1, "k": 1 << 10, "kb": 1 << 10, "kibibytes": 1 << 10, "m": 1 << 20, "mb": 1 << 20, "mebibytes": 1 << 20,
	"g": 1 << 30, "gb": 1 << 30, "gibibytes": 1 << 30, "t": 1 << 40, "tb": 1 << 40, "tebibytes": 1 << 40,
}

// ParseSize reads a size as Flink does, in bytes.
func ParseSize(text string) (int64, bool) { return amount(text, sizeUnits) }

func amount[T ~int64](text string, units map[string]T) (T, bool) {
	text = strings.Trim(text, " \t")
	name := strings.TrimLeft(text, "0123456789")
	unit, known := units[strings.ToLower(strings.TrimLeft(name, " \t"))]
	n, err := strconv.ParseInt(strings.TrimSuffix(text, name), 10, 64)
	if err != nil || !known || n > math.MaxInt64/int64(unit) {
		return 0, false
	}
	return T(n) * unit, true
}
