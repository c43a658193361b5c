package cli

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/waterwheel-io/waterwheel/internal/preview"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// Bounds of a comment. GitHub takes 65,536 characters.
const (
	maxCommentBytes = 60_000
	maxBlockBytes   = 8_000
	maxCommentRows  = 200
)

var verdictWords = map[string]string{
	preview.Unchanged: "unchanged", preview.New: "new", preview.KeepsState: "keeps its state",
	preview.LosesState: "**loses state**", preview.NotKnown: "**not known**", preview.Refused: "**refused**",
}

// commentOn is a diff in Markdown. All that users have written stands in code, where it makes no link, mention or markup.
func commentOn(diff *adminv1.DiffOutput, texts []string) string {
	var unsafe, safe []int
	for i, job := range diff.GetJobs() {
		if !preview.IsSafe(job.GetVerdict()) {
			unsafe = append(unsafe, i)
		} else if job.GetVerdict() != preview.Unchanged {
			safe = append(safe, i)
		}
	}
	var b strings.Builder
	fmt.Fprintf(&b, "### Waterwheel: %s\n", titleComment(diff, len(unsafe), len(safe)))
	if diff.GetError() != "" {
		b.WriteString("\n" + codeBlock(diff.GetError()))
	}
	listed := append(unsafe, safe...) //nolint:gocritic // unsafe is only counted from here on
	writeVerdictTable(&b, diff.GetJobs(), listed)
	for n, i := range listed {
		open := ""
		if n < len(unsafe) {
			open = " open"
		}
		details := fmt.Sprintf("\n<details%s><summary>%s</summary>\n\n%s\n</details>\n", open, plainName(diff.GetJobs()[i]), codeBlock(texts[i]))
		if b.Len()+len(details) > maxCommentBytes {
			fmt.Fprintf(&b, "\nThere is no room here for the details of %s. `waterwheel diff -o json` has them.\n", counted(len(listed)-n, "job"))
			break
		}
		b.WriteString(details)
	}
	return b.String()
}

func titleComment(diff *adminv1.DiffOutput, unsafe, safe int) string {
	switch {
	case diff.GetError() != "":
		return "the check has failed"
	case unsafe > 0:
		return "a person must decide about " + counted(unsafe, "job")
	case safe > 0:
		return "no state is lost"
	}
	return "no job changes"
}

func writeVerdictTable(b *strings.Builder, jobs []*adminv1.JobDiff, listed []int) {
	if len(listed) > 0 {
		b.WriteString("\n| job | verdict | restarts |\n|---|---|---|\n")
	}
	for _, i := range listed[:min(len(listed), maxCommentRows)] {
		restarts := "no"
		if jobs[i].GetRestarts() {
			restarts = "yes"
		}
		fmt.Fprintf(b, "| `%s` | %s | %s |\n", plainName(jobs[i]), orElse(verdictWords[jobs[i].GetVerdict()], verdictWords[preview.NotKnown]), restarts)
	}
	if more := len(listed) - maxCommentRows; more > 0 {
		fmt.Fprintf(b, "| and %d more | | |\n", more)
	}
	if same := len(jobs) - len(listed); same > 0 {
		fmt.Fprintf(b, "\nUnchanged: %s.\n", counted(same, "job"))
	}
}

var (
	notInAName = regexp.MustCompile(`[^-a-z0-9]`)
	backticks  = regexp.MustCompile("`+")
)

// plainName has only the characters of a valid name: the hub may have refused this one.
func plainName(job *adminv1.JobDiff) string {
	return fmt.Sprintf("%.45s/%.45s", notInAName.ReplaceAllString(job.GetTenant(), "?"), notInAName.ReplaceAllString(job.GetName(), "?"))
}

// codeBlock has a fence that is longer than any in the text.
func codeBlock(text string) string {
	if len(text) > maxBlockBytes { // the verdict is at the end
		text = strings.ToValidUTF8(text[:maxBlockBytes/4]+"\n…\n"+text[len(text)-maxBlockBytes*3/4:], "")
	}
	fence := "```"
	for _, run := range backticks.FindAllString(text, -1) {
		if len(run) >= len(fence) {
			fence = run + "`"
		}
	}
	return fence + "text\n" + asText(text) + "\n" + fence + "\n"
}

func counted(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
