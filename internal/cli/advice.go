package cli

import (
	"errors"
	"regexp"
	"strings"

	"github.com/waterwheel-io/waterwheel/internal/shell"
	"github.com/waterwheel-io/waterwheel/internal/summary"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

var advisedCommand = regexp.MustCompile("`waterwheel [^`\n]+`")

// withFlag adds a flag to the commands that a text advises, unless its value is empty.
func withFlag(text, flag, value string) string {
	return advisedCommand.ReplaceAllStringFunc(text, func(command string) string {
		if value == "" || strings.Contains(command, " "+flag+" ") {
			return command
		}
		return strings.TrimSuffix(command, "`") + " " + flag + " " + shell.Word(value) + "`"
	})
}

// scoped makes the commands in a text address the same hub and tenant as this one. Elsewhere another job may have the same name.
func (a *app) scoped(text string) string {
	return withFlag(withFlag(text, "--tenant", a.tenant), "--context", a.context)
}

// inTenant makes the commands in an error address the tenant that a manifest names.
func (h *hub) inTenant(tenant string, err error) error {
	if tenant == h.tenant {
		return err
	}
	return reworded(err, func(text string) string { return withFlag(text, "--tenant", tenant) })
}

func reworded(err error, change func(string) string) error {
	if e, ok := errors.AsType[*exitError](err); ok {
		e.text = change(e.text)
		for i := range e.bare {
			e.bare[i] = change(e.bare[i])
		}
		for i := range e.details {
			e.details[i] = change(e.details[i])
		}
	}
	return err
}

func moving(j *flinkv1.Job) bool { return summary.Moving(j.GetStatus()) }
