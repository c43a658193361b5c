package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"

	"connectrpc.com/connect/v2"
	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/internal/manifest"
	"github.com/waterwheel-io/waterwheel/internal/shell"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// noteMark begins the lines that edit writes above the manifest. Other comments are the user's.
const noteMark = "#> "

func (a *app) editCmd() *cobra.Command {
	var wait rollout
	cmd := &cobra.Command{
		Use: "edit JOB", Short: "Change a job in your editor", Args: args(1, 2),
		Long: `Change a job in the editor that WATERWHEEL_EDITOR, VISUAL or EDITOR names. The job is applied when you close it.

If the manifest has errors, the editor opens again and shows them at the top. If the change is not applied in the end, your
text stays in a file, and the command prints its name.`,
		Example: "  waterwheel edit clicks\n  EDITOR='code --wait' waterwheel edit job clicks --wait",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := jobName(strings.Join(args, "/"))
			if err != nil {
				return err
			}
			j, err := h.job(cmd.Context(), name)
			if err != nil {
				return err
			}
			resp, err := a.edit(cmd, h, wire.Declared(j))
			switch {
			case err != nil:
				return err
			case resp == nil:
				say(cmd, "job/%s was not changed", name)
				return nil
			}
			sayApplied(cmd, name, resp)
			return h.followRollout(cmd, resp.GetJob(), wait)
		}),
	}
	wait.flags(cmd, "the job")
	return cmd
}

// edit opens the editor until the hub takes the job, or the user changes nothing more. Neither an answer nor an error: the user
// did not want a change.
func (a *app) edit(cmd *cobra.Command, h *hub, j *flinkv1.Job) (resp *adminv1.ApplyJobResponse, err error) {
	file, err := os.CreateTemp("", "waterwheel-"+j.GetMetadata().GetName()+"-*.yaml")
	if err != nil {
		return nil, err
	}
	path, original := file.Name(), string(manifest.YAML(j))
	shown := withNotes(original, "Save and close to apply. To cancel, leave the file as it is or empty it.", nil)
	defer func() {
		if left, unread := os.ReadFile(path); err == nil || unread == nil && withoutNotes(left) == original {
			_ = os.Remove(path) // nothing in it is lost
			return
		}
		cmd.PrintErrf("Your version is saved. To apply it: waterwheel apply -f %s\n", shell.Word(path))
	}()
	if err := file.Close(); err != nil {
		return nil, err
	}
	for refusal := error(nil); ; {
		text, err := a.inEditor(cmd, path, shown)
		switch {
		case err != nil:
			return nil, err
		case text == original, strings.TrimSpace(text) == "":
			return nil, nil
		case text == withoutNotes([]byte(shown)):
			return nil, refusal
		}
		resp, err := h.applyEdited(cmd.Context(), j, text)
		e, ok := errors.AsType[*exitError](h.explain(cmd.Context(), err))
		if !ok || e.code != ExitUsage {
			return resp, err
		}
		var faults []string
		for line := range strings.Lines(e.Error()) {
			faults = append(faults, oneLine(line))
		}
		shown = withNotes(text, "The job was not changed. Correct this, or close without a change to give up:", faults)
		refusal = &exitError{code: ExitUsage, bare: inNotedFile(faults, path+":")}
	}
}

// editedText is the name of the text in faults.
const editedText = "edited"

var editedPlace = regexp.MustCompile(`^` + editedText + `:(?:([0-9]+)| )`)

// inNotedFile has faults name their lines in the file that has them above the manifest.
func inNotedFile(faults []string, before string) []string {
	out := make([]string, len(faults))
	for i, fault := range faults {
		out[i] = fault
		if at := editedPlace.FindStringSubmatch(fault); at != nil {
			out[i] = fault[len(at[0]):]
			if line, err := strconv.Atoi(at[1]); err == nil {
				out[i] = before + strconv.Itoa(line+1+len(faults)) + out[i]
			}
		}
	}
	return out
}

func withNotes(text, first string, faults []string) string {
	return noteMark + strings.Join(append([]string{first}, inNotedFile(faults, "line ")...), "\n"+noteMark) + "\n" + text
}

func withoutNotes(file []byte) string {
	text := strings.ReplaceAll(string(manifest.Unmarked(file)), "\r\n", "\n")
	for strings.HasPrefix(text, noteMark) {
		_, text, _ = strings.Cut(text, "\n")
	}
	return text
}

// applyEdited applies a text in place of a job. It is refused if somebody else has changed the job since.
func (h *hub) applyEdited(ctx context.Context, was *flinkv1.Job, text string) (*adminv1.ApplyJobResponse, error) {
	docs, err := jobForm().Read(editedText, []byte(text))
	switch {
	case err != nil:
		return nil, &exitError{code: ExitUsage, bare: []string{err.Error()}}
	case len(docs) != 1:
		return nil, usagef("the file has %d jobs: it must have one", len(docs))
	}
	d, before := docs[0], was.GetMetadata()
	m := d.Value.GetMetadata()
	if m.GetName() != before.GetName() || cmp.Or(m.GetTenant(), before.GetTenant()) != before.GetTenant() {
		return nil, usagef("%s: must stay job %s of tenant %s: edit renames nothing", d.Where("metadata.name"), before.GetName(), before.GetTenant())
	}
	m.SetTenant(before.GetTenant())
	m.SetGeneration(before.GetGeneration())
	resp, err := h.jobs.ApplyJob(ctx, adminv1.ApplyJobRequest_builder{Job: d.Value}.Build())
	if call, ok := errors.AsType[*connect.Error](err); ok {
		err = cmp.Or(inFile(d, faultsIn(d.Where, call)), err)
	}
	return resp, err
}

// inEditor lets the user change a text, and returns it without the notes.
func (a *app) inEditor(cmd *cobra.Command, path, text string) (string, error) {
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		return "", err
	}
	editor := strings.TrimSpace(cmp.Or(os.Getenv("WATERWHEEL_EDITOR"), os.Getenv("VISUAL"), os.Getenv("EDITOR")))
	words := []string{"sh", "-c", cmp.Or(editor, "vi") + ` "$1"`, "editor", path}
	if a.os == "windows" {
		words = append(editorWords(cmp.Or(editor, "notepad")), path)
	}
	// Ctrl-C is for the editor: killing it would lose what is not saved.
	run := exec.CommandContext(context.WithoutCancel(cmd.Context()), words[0], words[1:]...) //nolint:gosec // the user's own editor
	run.Stdin, run.Stdout, run.Stderr = cmd.InOrStdin(), cmd.OutOrStdout(), cmd.ErrOrStderr()
	if err := run.Run(); err != nil {
		return "", fmt.Errorf("the editor %q failed (%w): set EDITOR to one that works", cmp.Or(editor, "vi"), err)
	}
	file, err := os.ReadFile(path)
	return withoutNotes(file), err
}

// editorWords splits a command whose program can stand in double quotes.
func editorWords(command string) []string {
	if quoted, ok := strings.CutPrefix(command, `"`); ok {
		program, rest, _ := strings.Cut(quoted, `"`)
		return append([]string{program}, strings.Fields(rest)...)
	}
	return strings.Fields(command)
}
