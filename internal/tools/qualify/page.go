package main

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
)

const tableHead = "| part | result | attempts |\n|---|---|---|\n"

// page shows each part of the gate, with each attempt.
func page(r record, parts []part) string {
	var b strings.Builder
	fmt.Fprintf(&b, "# The gate of release %s\n\n", r.Release)
	b.WriteString("`make qualify` writes this page. [Testing](../testing.md#the-gate) says what each part proves.\n\n")
	fmt.Fprintf(&b, "**%s**\n\n", verdict(r, parts))
	if hardware := hardwareOf(r, parts); len(hardware) > 0 {
		fmt.Fprintf(&b, "The parts ran on: %s.\n\n", plain(strings.Join(hardware, "; ")))
	}
	b.WriteString(tableHead)
	former := maps.Clone(r.Parts)
	for _, p := range parts {
		b.WriteString(r.Parts[p.name].row(p.name))
		delete(former, p.name)
	}
	if len(former) > 0 {
		b.WriteString("\nThese parts were divided or removed after an attempt:\n\n" + tableHead)
	}
	for _, name := range slices.Sorted(maps.Keys(former)) {
		b.WriteString(former[name].row(name))
	}
	return b.String()
}

func (all attempts) row(name string) string {
	var lines []string
	for _, a := range all {
		lines = append(lines, a.describe())
	}
	return fmt.Sprintf("| `%s` | %s | %s |\n", name, all.result(), strings.Join(lines, "<br>"))
}

func verdict(r record, parts []part) string {
	if r.count(parts, passed) == len(parts) {
		return fmt.Sprintf("All %d parts have passed.", len(parts))
	}
	var counts []string
	for _, each := range []result{passed, failed, secondTry, dueAgain, notRun} {
		if n := r.count(parts, each); n > 0 {
			counts = append(counts, fmt.Sprintf("%d %s", n, each))
		}
	}
	return fmt.Sprintf("The release has not passed the gate. Of %d parts: %s.", len(parts), strings.Join(counts, ", "))
}

func hardwareOf(r record, parts []part) (all []string) {
	for _, p := range parts {
		for _, a := range r.Parts[p.name] {
			if a.Result != dueAgain {
				all = append(all, a.Hardware)
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func (a attempt) describe() string {
	text := fmt.Sprintf("%s at `%s`", a.Began.Format(time.DateOnly), a.Commit)
	if a.Seed != 0 {
		text += fmt.Sprintf(", seed %d", a.Seed)
	}
	if a.Mend != "" {
		text += ", mended (" + plain(a.Mend) + ")"
	}
	return text + ": " + plain(a.outcome())
}

func (a attempt) outcome() string {
	text := string(a.Result)
	if a.Result == dueAgain {
		return text + " (" + a.Change + ")"
	}
	if a.Result != interrupted {
		text += " after " + (time.Duration(a.Seconds) * time.Second).String()
	}
	if len(a.Faults) > 0 {
		text += " (" + strings.Join(a.Faults, ", ") + ")"
	}
	return text
}

var markup = regexp.MustCompile("[\\\\`*_|<>&~\\[\\]]")

// plain keeps a text from being read as Markdown, and within its cell.
func plain(text string) string {
	return markup.ReplaceAllString(strings.Join(strings.Fields(text), " "), `\$0`)
}
