package flink

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Values of Seek.To.
const (
	SeekOldest = "oldest"
	SeekNewest = "newest"
)

// SkipNone, as the first item of Seek.Skips, has the job forget all earlier skips.
const SkipNone = "none"

// Values of Status.Skipping.
const (
	SkipsAhead  = "Ahead"  // a record that the job is to skip lies after its newest checkpoint
	SkipsPassed = "Passed" // none does
)

// MaxFailing bounds Seek.Failing, so that the records fit into a request.
const MaxFailing = 1000

// SeekAnnotation has the Seek, as JSON, whose effect a separate check is to show.
const SeekAnnotation = "waterwheel.dev/shows-seek"

// MaxSeekText bounds Source and To of a Seek, in bytes.
const MaxSeekText = 8 << 10

// MaxSkipText bounds Seek.Skips, in bytes. That is enough for 1,000 single records.
const MaxSkipText = 16 << 10

// Seek moves a Kafka source of a job, or has records left out. All other state stays.
type Seek struct {
	Source string `json:",omitzero"` // with To: a table, an operator or a topic; empty: the only one
	// To is SeekOldest, SeekNewest, a time, or [TOPIC:]PARTITION:OFFSET with commas between them. A partition whose offset ends in
	// a plus sign does not move back.
	To string `json:",omitzero"`
	// Skips are [[SOURCE/]TOPIC:]PARTITION:OFFSETS with commas between them. Plus signs join offsets and ranges, as in 7+20-29.
	Skips string `json:",omitzero"`
	// Failing has a check find the records that fail, and refuse if there are more than so many. No request has it.
	Failing int32 `json:",omitzero"`
}

const (
	topicForm     = `[\w.-]{1,249}:`
	inputForm     = `(([\w.-]{1,80}/)?` + topicForm + `)?`
	partitionForm = `(0|[1-9]\d{0,8}):`
	offsetForm    = `(0|[1-9]\d{0,17})`
	rangeForm     = offsetForm + `(-` + offsetForm + `)?`
)

var (
	placeForm    = regexp.MustCompile(`^` + inputForm + partitionForm + offsetForm + `$`)
	releasedForm = regexp.MustCompile(`^(` + topicForm + `)?` + partitionForm + offsetForm + `$`)
	targetForm   = regexp.MustCompile(`^(` + topicForm + `)?` + partitionForm + offsetForm + `\+?$`)
	skipForm     = regexp.MustCompile(`^` + inputForm + partitionForm + rangeForm + `(\+` + rangeForm + `)*$`)
)

// IsPlace reports whether a text names one offset of a partition.
func IsPlace(text string) bool { return placeForm.MatchString(text) }

func matchAll(form *regexp.Regexp, items []string) bool {
	return !slices.ContainsFunc(items, func(item string) bool { return !form.MatchString(item) })
}

// skippedPlaces are the items of Skips, without SkipNone.
func (s Seek) skippedPlaces() []string {
	items := strings.Split(s.Skips, ",")
	if s.Skips == "" || items[0] == SkipNone {
		return items[1:]
	}
	return items
}

// CountSkips is the number of records that it names, or -1 if Skips is not valid. A record that it names twice counts twice.
func (s Seek) CountSkips() int64 {
	const most = 1e18
	var count int64
	for _, place := range s.skippedPlaces() {
		if !skipForm.MatchString(place) {
			return -1
		}
		for offsets := range strings.SplitSeq(place[strings.LastIndexByte(place, ':')+1:], "+") {
			ends := strings.Split(offsets, "-")
			first, _ := strconv.ParseInt(ends[0], 10, 64)
			last, _ := strconv.ParseInt(ends[len(ends)-1], 10, 64)
			if last < first {
				return -1
			}
			count = min(count+last-first+1, most)
		}
	}
	return count
}

// NeedsPast reports whether only a job that remembers its input can carry it out. Release 1.0 does not know its spelling.
func (s Seek) NeedsPast() bool {
	hasNewSkips := s.Skips != "" && !matchAll(releasedForm, strings.Split(s.Skips, ","))
	return hasNewSkips || len(s.Skips) > MaxSeekText || strings.Contains(s.To+",", "+,")
}

// Time is that of To; false: it is none.
func (s Seek) Time() (time.Time, bool) { return StateChange{Since: s.To}.SinceTime() }

// maxSpelled is the length up to which a sentence has a list of places.
const maxSpelled = 80

// String says what it asks for, as an infinitive.
func (s Seek) String() string {
	source := "its Kafka source"
	if s.Source != "" {
		source = "source " + ShellWord(s.Source)
	}
	switch {
	case s.To == SeekOldest, s.To == SeekNewest:
		return fmt.Sprintf("move %s to the %s record", source, s.To)
	case len(s.To) > maxSpelled:
		return fmt.Sprintf("move %s to other offsets in %d partitions", source, strings.Count(s.To, ",")+1)
	case s.To != "":
		return fmt.Sprintf("move %s to %s", source, s.To)
	case s.Failing != 0:
		return "skip the records that fail"
	case s.Skips == SkipNone:
		return "forget its skips"
	case strings.HasPrefix(s.Skips, SkipNone+","):
		return "forget its skips, and " + Seek{Skips: s.Skips[len(SkipNone)+1:]}.String()
	case len(s.Skips) > maxSpelled && s.CountSkips() > 1:
		return fmt.Sprintf("skip %d records", s.CountSkips())
	case s.Skips != "":
		return "skip " + s.Skips
	}
	return "move a Kafka source"
}

// Faults names what is wrong with a seek that a person asks for.
func (s Seek) Faults(now time.Time) []Fault {
	var f faults
	t, isTime := s.Time()
	switch longest := max(len(s.Source), len(s.To)); {
	case longest > MaxSeekText:
		f.add("seek", fmt.Sprint(longest, " bytes"), fmt.Sprintf("must have at most %d bytes in source and to", MaxSeekText))
	case len(s.Skips) > MaxSkipText:
		f.add("skip", fmt.Sprint(len(s.Skips), " bytes"), fmt.Sprintf("must have at most %d bytes. Join the offsets of a partition, as in orders:0:7+20-29", MaxSkipText))
	case s.Failing < 0 || s.Failing > MaxFailing:
		f.add("failing", fmt.Sprint(s.Failing), fmt.Sprintf("must be from 1 to %d", MaxFailing))
	case s == Seek{Failing: s.Failing} && s.Failing > 0:
	case s.Failing > 0:
		f.add("failing", fmt.Sprint(s.Failing), "must not be set beside source, to or skip")
	case (s.To == "") == (s.Skips == ""):
		f.add("to", s.To, "or skip must be set, and not both")
	case s.Skips != "" && s.Source != "":
		f.add("source", s.Source, "is only for to. Write the source of a skip as SOURCE/TOPIC:PARTITION:OFFSET")
	case s.CountSkips() < 0:
		f.add("skip", s.Skips, "must be none, or records as [SOURCE/]TOPIC:PARTITION:OFFSETS, such as orders:0:4711 or eu/orders:0:7+20-29")
	case strings.ContainsAny(s.Source, "`\n"):
		f.add("source", s.Source, "must be the name of a table, an operator or a topic, without quotes")
	case isTime && (t.After(now) || t.Unix() < 0):
		f.add("to", s.To, "must be a time in the past, from 1970 on. For the end of the topic, write newest")
	case isTime, s.To == "", s.To == SeekOldest, s.To == SeekNewest:
	case strings.Contains(s.To, "/") && strings.Contains(s.To, ":"):
		f.add("to", s.To, "must have offsets as [TOPIC:]PARTITION:OFFSET. Name their source with --source")
	case !matchAll(targetForm, strings.Split(s.To, ",")):
		f.add("to", s.To, "must be oldest, newest, a time such as 2026-12-20T10:00:00Z, or offsets as [TOPIC:]PARTITION:OFFSET, such as 0:120,1:97")
	case namesAPartitionTwice(s.To):
		f.add("to", s.To, "must name each partition once")
	}
	return f.list
}

func namesAPartitionTwice(places string) bool {
	partitions := map[string]bool{}
	for place := range strings.SplitSeq(places, ",") {
		partitions[place[:strings.LastIndexByte(place, ':')]] = true
	}
	return len(partitions) <= strings.Count(places, ",")
}

// FailedRecord is the record of Kafka that a task was processing when it failed.
type FailedRecord struct {
	Place string `json:",omitzero"` // as [SOURCE/]TOPIC:PARTITION:OFFSET; empty: none is known
	Lines string `json:",omitzero"` // of the statements of SQL at fault, separated by commas; empty: not known
	By    string `json:",omitzero"` // what has failed for just this record; empty: it may be the fault of another
}

// Values of FailedRecord.By.
const (
	ProvenByFormat = "format"
	ProvenByStep   = "step"
)

// IsProven reports whether the failure was about this record. Release 1.0 also named records that were only being read.
func (r FailedRecord) IsProven() bool { return r.By != "" }
