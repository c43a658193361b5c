package flink

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// Bounds of a job's annotations.
const (
	MaxAnnotations     = 64
	MaxAnnotationBytes = 16 << 10 // of all together
)

var annotationForm = regexp.MustCompile(`^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$`)

// ValidateAnnotations holds the notes at a job.
func ValidateAnnotations(all map[string]string) []Fault {
	var f faults
	const field = "metadata.annotations"
	if len(all) > MaxAnnotations {
		f.add(field, fmt.Sprint(len(all)), fmt.Sprintf("must be at most %d", MaxAnnotations))
		return f.list
	}
	total := 0
	for _, key := range slices.Sorted(maps.Keys(all)) {
		value := all[key]
		total += len(key) + len(value)
		switch what := credentialIn(value); {
		case !annotationForm.MatchString(key):
			f.add(field, key, "a name must be at most 63 of A-Z, a-z, 0-9, -, _ and ., perhaps after a DNS name and /")
		case strings.HasPrefix(key, "waterwheel.dev/"):
			f.add(field, key, "annotations below waterwheel.dev/ are reserved")
		case what != "":
			f.secret(fmt.Sprintf("%s[%q]", field, key), value, what)
		case !utf8.ValidString(value):
			f.add(fmt.Sprintf("%s[%q]", field, key), value, "must be UTF-8")
		}
	}
	f.silence(all)
	if total > MaxAnnotationBytes {
		f.add(field, "", fmt.Sprintf("are %d bytes, must be at most %d together", total, MaxAnnotationBytes))
	}
	return f.list
}
