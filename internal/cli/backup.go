package cli

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

const (
	backupSilence  = time.Minute // the hub sends something every second
	backupProgress = 2 * time.Second
)

func (a *app) backupCmd() *cobra.Command {
	var overwrite bool
	cmd := &cobra.Command{
		Use: "backup FILE", Short: "Save a checked copy of the hub's database while the hub runs", Args: args(1, 1),
		Example: "  waterwheel backup hub.backup --overwrite",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name := args[0]
			switch info, err := os.Stat(name); {
			case name == "-", err == nil && !info.Mode().IsRegular():
				return usagef("%q is not a regular file: name one, such as hub.backup", name)
			case err == nil && !overwrite:
				return usagef("%s already exists: choose another name, or add --overwrite", name)
			}
			got, err := a.saveBackup(cmd, h, name)
			if err != nil {
				return err
			}
			say(cmd, "Saved and checked %s: %s, revision %d.", name, backupSize(got.GetSize()), got.GetRevision())
			say(cmd, "A restore also needs the hub's keys, which are not in this file. Save them once with `waterwheel-hub keys export`.")
			return nil
		}),
	}
	cmd.Flags().BoolVar(&overwrite, "overwrite", false, "replace FILE if it exists, once the new backup is complete")
	return cmd
}

// saveBackup gives a backup its name only after it is complete, on disk and read back.
func (a *app) saveBackup(cmd *cobra.Command, h *hub, name string) (*adminv1.BackupSummary, error) {
	f, err := os.CreateTemp(filepath.Dir(name), "."+filepath.Base(name)+".*")
	if err != nil {
		return nil, usagef("cannot write %s: %s", name, root(err))
	}
	defer os.Remove(f.Name())
	defer f.Close()
	summary, err := a.download(cmd, h, f)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(f.Sync(), checkBackup(f, summary), f.Close()); err != nil {
		return nil, fmt.Errorf("%s was not written: %w", name, err)
	}
	if err := os.Rename(f.Name(), name); err != nil {
		return nil, fmt.Errorf("%s was not written: %w", name, err)
	}
	return summary, nil
}

// download writes the data of a backup, and says now and then how far it is.
func (a *app) download(cmd *cobra.Command, h *hub, to io.Writer) (summary *adminv1.BackupSummary, err error) {
	ctx, cancel := context.WithCancel(cmd.Context())
	defer cancel()
	silence := time.AfterFunc(backupSilence, cancel)
	defer silence.Stop()
	stream, err := h.backups.CreateBackup(ctx, new(adminv1.CreateBackupRequest))
	if err != nil {
		return nil, err
	}
	defer stream.Close()
	for written, told := int64(0), a.now(); ; {
		m, err := stream.Receive()
		switch {
		case errors.Is(err, io.EOF):
			return summary, nil
		case err != nil && ctx.Err() != nil && cmd.Context().Err() == nil:
			return nil, exitf(ExitUnreachable, "the hub sent nothing for %s, and no backup was written: try again", backupSilence)
		case err != nil:
			return nil, err
		case m.HasSummary():
			summary = m.GetSummary()
		}
		if _, err := to.Write(m.GetData()); err != nil {
			return nil, fmt.Errorf("no backup was written: %w", err)
		}
		silence.Reset(backupSilence)
		if written += int64(len(m.GetData())); a.now().Sub(told) >= backupProgress {
			told = a.now()
			fmt.Fprintln(cmd.ErrOrStderr(), backupState(written, summary))
		}
	}
}

func backupState(written int64, summary *adminv1.BackupSummary) string {
	if summary == nil {
		return "The hub is copying and checking its database"
	}
	return fmt.Sprintf("Received %s of %s", backupSize(written), backupSize(summary.GetSize()))
}

func backupSize(bytes int64) string {
	if bytes < 1<<20 {
		return fmt.Sprintf("%d KiB", bytes>>10)
	}
	return fmt.Sprintf("%.1f MiB", float64(bytes)/(1<<20))
}

// checkBackup compares a file with what the hub has checked.
func checkBackup(f *os.File, want *adminv1.BackupSummary) error {
	hash := sha256.New()
	size, err := io.Copy(hash, io.NewSectionReader(f, 0, want.GetSize()+1))
	if err == nil && (size != want.GetSize() || !bytes.Equal(hash.Sum(nil), want.GetSha256())) {
		return errors.New("the data differs from the hub's copy; try again")
	}
	return err
}
