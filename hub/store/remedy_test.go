package store

import (
	"errors"
	"io/fs"
	"strings"
	"syscall"
	"testing"
)

func TestAFaultOfTheSystemDoesNotAskForABackup(t *testing.T) {
	for errno, want := range map[syscall.Errno]string{
		syscall.EROFS: "mount the disk read-write", syscall.EACCES: "give the user of the hub", syscall.ENOSPC: "free space",
		syscall.EMFILE: "open files", syscall.EIO: "repair the disk",
	} {
		err := damaged("/hub/store/rows.db", &fs.PathError{Op: "open", Path: "/hub/store/rows.db", Err: errno})
		if text := err.Error(); !errors.Is(err, ErrDamaged) || !strings.Contains(text, want) || strings.Contains(text, "waterwheel-hub init") {
			t.Errorf("%v: %s", errno, text)
		}
	}
	if text := damaged("rows.db", errors.New("is empty")).Error(); !strings.Contains(text, "from a backup") {
		t.Errorf("a damaged file: %s", text)
	}
}
