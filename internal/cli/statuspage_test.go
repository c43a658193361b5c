package cli

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/internal/helptest"
	"github.com/waterwheel-io/waterwheel/internal/manifest"
)

const statusIntroduction = "# The status of a job\n\n" +
	"`waterwheel get job NAME -o yaml` prints these fields, and `waterwheel explain status.FIELD` describes one. " +
	"To learn whether a job is well, read [`status.summary`](#statussummary). [Situations](../situations.md) explains its reasons.\n\n" +
	"A field that is empty, 0 or false is usually left out. Times are in RFC 3339, and durations in seconds, such as `1.500s`. " +
	"The command prints values of the type number, and integers of 64 bits, in quotes.\n"

// statusPage has a section for each object of the status.
type statusPage struct {
	strings.Builder
	firstWith map[string]string // the path of the first object of each shape
}

// shownFields are the fields of an object that the API gives to people.
func shownFields(object manifest.Field) []manifest.Field {
	return slices.DeleteFunc(slices.Clone(object.Fields), func(f manifest.Field) bool {
		return strings.HasPrefix(f.About, "Only between agent and hub")
	})
}

// shapeOf is the same for all objects of one message.
func shapeOf(fields []manifest.Field) string {
	var b strings.Builder
	for _, f := range fields {
		fmt.Fprintln(&b, f.Name(), f.Type(), f.About)
	}
	return b.String()
}

func linkTo(text, path string) string {
	return fmt.Sprintf("[`%s`](#%s)", text, strings.ToLower(strings.ReplaceAll(path, ".", "")))
}

func (p *statusPage) add(t *testing.T, object manifest.Field) {
	fields := shownFields(object)
	fmt.Fprintf(p, "\n## %s\n\n", object.Path)
	shape := shapeOf(fields)
	if first, seen := p.firstWith[shape]; seen {
		fmt.Fprintf(p, "It has the fields of %s.\n", linkTo(first, first))
		return
	}
	p.firstWith[shape] = object.Path
	p.WriteString("| field | type | meaning |\n|---|---|---|\n")
	var objects []manifest.Field
	for _, f := range fields {
		if f.About == "" {
			t.Errorf("%s has no comment in proto/waterwheel/flink/v1", f.Path)
		}
		name := "`" + f.Name() + "`"
		if len(f.Fields) > 0 {
			name, objects = linkTo(f.Name(), f.Path), append(objects, f)
		}
		fmt.Fprintf(p, "| %s %s", name, helptest.Row(f.Type(), f.About))
	}
	for _, f := range objects {
		p.add(t, f)
	}
}

func TestTheReferenceOfTheStatusHasTheCommentsOfTheProto(t *testing.T) {
	job := jobForm().Describe(guideWith(protoComments(t)))
	page := statusPage{firstWith: map[string]string{}}
	page.add(t, job.Fields[slices.IndexFunc(job.Fields, func(f manifest.Field) bool { return f.Path == "status" })])
	helptest.CheckPage(t, "../../docs/reference/status.md", statusIntroduction+page.String(), *update)
}
