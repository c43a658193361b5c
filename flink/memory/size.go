package memory

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/option"
)

// mib is the unit of every size that Flink and the JVM are told.
const mib = int64(1) << 20

// most bounds a size in MiB, so that sums cannot overflow: 1 PiB.
const most = int64(1) << 30

// Fault is one thing wrong. An empty Key means the declared memory itself.
type Fault struct{ Key, Remedy string }

// asked are the settings of one process, below a prefix such as taskmanager.memory., and what is wrong with them.
type asked struct {
	prefix   string
	settings map[string]string
	faults   []Fault
}

func (a *asked) has(key string) bool {
	_, ok := a.settings[a.prefix+key]
	return ok
}

// set reports whether the job sets a part.
func (a *asked) set() bool {
	for key := range a.settings {
		if strings.HasPrefix(key, a.prefix) && option.Of(key).Kind == option.Memory {
			return true
		}
	}
	return false
}

// part is a size that is set, or what follows from the whole.
func (a *asked) part(key string, otherwise func(total int64) int64) func(total int64) int64 {
	if !a.has(key) {
		return otherwise
	}
	n := a.size(key, 0)
	return func(int64) int64 { return n }
}

// size is a part in MiB, or otherwise when it is not set.
func (a *asked) size(key string, otherwise int64) int64 {
	value, ok := a.settings[a.prefix+key]
	if !ok {
		return otherwise
	}
	n, ok := parseSize(value)
	if !ok {
		a.faults = append(a.faults, Fault{a.prefix + key, `must be a size of Flink such as "256m" or "1g"`})
		return otherwise
	}
	return n
}

// fraction is a share of 0 to 1, or otherwise when it is not set.
func (a *asked) fraction(key string, otherwise float64) float64 {
	value, ok := a.settings[a.prefix+key]
	if !ok {
		return otherwise
	}
	f, err := strconv.ParseFloat(strings.TrimSpace(value), 64)
	if err != nil || !(f >= 0 && f < 1) {
		a.faults = append(a.faults, Fault{a.prefix + key, `must be a fraction from 0 to below 1, such as "0.3"`})
		return otherwise
	}
	return f
}

// span is a part that is a share of something, within bounds.
type span struct {
	share    float64
	min, max int64
}

func (s span) of(whole int64) int64 {
	return clamp(int64(s.share*float64(max(whole, 0))), s.min, s.max)
}

// span reads NAME.fraction, NAME.min and NAME.max.
func (a *asked) span(name string, otherwise span) span {
	s := span{share: a.fraction(name+".fraction", otherwise.share)}
	s.max = a.size(name+".max", max(otherwise.max, a.peek(name+".min")))
	s.min = a.size(name+".min", min(otherwise.min, s.max))
	if s.min > s.max {
		a.faults = append(a.faults, Fault{a.prefix + name + ".min", fmt.Sprintf("is more than %s%s.max", a.prefix, name)})
		s.min = s.max
	}
	return s
}

// peek is a size without a fault.
func (a *asked) peek(key string) int64 {
	n, _ := parseSize(a.settings[a.prefix+key])
	return n
}

// parseSize reads a size as Flink does, in MiB, rounded up.
func parseSize(text string) (int64, bool) {
	n, ok := option.ParseSize(strings.TrimPrefix(strings.TrimSpace(text), "+"))
	if !ok || n > most*mib {
		return 0, false
	}
	return (n + mib - 1) / mib, true
}

func clamp(v, lo, hi int64) int64 { return min(max(v, lo), hi) }
