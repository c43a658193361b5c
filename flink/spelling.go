package flink

import (
	"regexp"
	"strings"
	"time"
)

// plain has quantities in their one form. People write them as Flink, Kubernetes or their own language does. A value that is
// right already, or that nobody can read, stays as it is.
func plain(s Spec) Spec {
	for _, memory := range []*string{&s.JobManager.Memory, &s.TaskManager.Memory, &s.TaskManager.Disk, &s.Autoscale.MaxMemory} {
		*memory = plainMemory(*memory)
	}
	for _, cores := range []*string{&s.JobManager.CPU, &s.TaskManager.CPU, &s.MinCPU} {
		*cores = strings.Join(strings.Fields(*cores), "")
	}
	for _, lasts := range []*string{&s.Checkpointing.Interval, &s.Settle, &s.Snapshots.Every, &s.Snapshots.Independent, &s.Autoscale.MaxLag, &s.Autoscale.ScaleDownAfter, &s.MaxDelay} {
		*lasts = plainDuration(*lasts)
	}
	for _, mode := range []*string{&s.Autoscale.Mode, &s.Healing.Mode} {
		switch *mode { // what some tools make of on and off
		case "true":
			*mode = TuningOn
		case "false":
			*mode = TuningOff
		}
	}
	return s
}

var (
	amount   = regexp.MustCompile(`^\s*([0-9]+(?:\.[0-9]+)?)\s*([A-Za-z]+)\s*$`)
	stretch  = regexp.MustCompile(`([0-9]+(?:\.[0-9]+)?)\s*([a-zµμ]+)\s*`)
	binaries = map[string]string{ // also what Flink calls m or g
		"b": "", "bytes": "", "k": "Ki", "kb": "Ki", "ki": "Ki", "kib": "Ki", "m": "Mi", "mb": "Mi", "mi": "Mi", "mib": "Mi",
		"g": "Gi", "gb": "Gi", "gi": "Gi", "gib": "Gi", "t": "Ti", "tb": "Ti", "ti": "Ti", "tib": "Ti",
	}
	units = map[string]string{
		"ms": "ms", "milli": "ms", "millis": "ms", "millisecond": "ms", "milliseconds": "ms",
		"s": "s", "sec": "s", "secs": "s", "second": "s", "seconds": "s",
		"m": "m", "min": "m", "mins": "m", "minute": "m", "minutes": "m",
		"h": "h", "hour": "h", "hours": "h", "d": "d", "day": "d", "days": "d",
	}
)

func plainMemory(text string) string {
	if _, err := ParseMemory(text); err == nil {
		return text
	}
	m := amount.FindStringSubmatch(text)
	if m == nil {
		return text
	}
	unit, known := binaries[strings.ToLower(m[2])]
	if !known {
		return text
	}
	return m[1] + unit
}

func plainDuration(text string) string {
	if _, err := time.ParseDuration(text); err == nil || text == "" {
		return text
	}
	lower, out := strings.ToLower(strings.TrimSpace(text)), strings.Builder{}
	if stretch.ReplaceAllString(lower, "") != "" {
		return text
	}
	for _, m := range stretch.FindAllStringSubmatch(lower, -1) {
		unit, known := units[m[2]]
		if !known {
			return text
		}
		if unit != "d" {
			out.WriteString(m[1] + unit)
			continue
		}
		days, err := time.ParseDuration(m[1] + "h")
		if err != nil || days > maxDays*time.Hour {
			return text
		}
		out.WriteString(hours(24 * days))
	}
	return out.String()
}

// maxDays is more than any duration of a spec may be.
const maxDays = 10_000

// hours writes a duration without the parts that are zero.
func hours(d time.Duration) string {
	return strings.TrimSuffix(strings.TrimSuffix(d.String(), "0s"), "0m")
}
