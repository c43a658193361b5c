package process

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Snapshots reads state storage on this host's file system. The zero value is ready.
type Snapshots struct{}

// metadataMagic begins every _metadata file that Flink has completed.
const metadataMagic = 0x4960672d

// Why a directory is no snapshot to start from.
var (
	errIncomplete = errors.New("it has no _metadata")
	errDamaged    = errors.New("its _metadata is damaged")
)

var voidName = regexp.MustCompile(`^_void-([0-9]{1,18})-([0-9]{1,18})$`)

// Exists implements reconcile.Snapshots. Storage other than files is errors.ErrUnsupported, as in the other methods.
func (Snapshots) Exists(ctx context.Context, path string) (bool, error) {
	if err := ctx.Err(); err != nil {
		return false, context.Cause(ctx)
	}
	dir, ok := localPath(path)
	if !ok {
		return false, unsupported(path)
	}
	_, err := readMetadata(dir)
	if errors.Is(err, errIncomplete) || errors.Is(err, errDamaged) {
		return false, nil
	}
	return err == nil, err
}

// Newest implements reconcile.Snapshots. A directory of a run that is not there
// is an error: it was made before the run started. So is a damaged newest checkpoint, which may have committed output.
// The launcher chooses alike: both follow flink/testdata/newest.json.
func (Snapshots) Newest(ctx context.Context, r flink.Run, checkpointsDir string) (flink.Snapshot, error) {
	root, ok := localPath(checkpointsDir)
	if !ok {
		return flink.Snapshot{}, unsupported(checkpointsDir)
	}
	if st, err := os.Stat(root); err != nil || !st.IsDir() {
		return flink.Snapshot{}, fmt.Errorf("checkpoints directory of run %s: %w", r, notDir(root, err))
	}
	dir := filepath.Join(root, r.JobID())
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return flink.Snapshot{}, nil // its job never got so far
	}
	if err == nil {
		dir, entries, err = followElsewhere(dir, entries)
	}
	if err != nil {
		return flink.Snapshot{}, fmt.Errorf("list checkpoints of run %s: %w", r, err)
	}
	usable := usableCheckpoints(entries)
	for i, s := range usable {
		if err := ctx.Err(); err != nil {
			return flink.Snapshot{}, context.Cause(ctx)
		}
		path := filepath.Join(dir, s.Path)
		switch m, err := readMetadata(path); {
		case err == nil:
			return flink.Snapshot{Path: flink.NormalizePath(path), Kind: flink.KindCheckpoint, ID: s.ID, CompletedAt: m.writtenAt, Run: r}, nil
		case errors.Is(err, errDamaged):
			return flink.Snapshot{}, damageError{fmt.Errorf("checkpoint %s: %w", path, err), firstSound(dir, usable[i+1:])}
		case !errors.Is(err, errIncomplete):
			return flink.Snapshot{}, fmt.Errorf("checkpoint %s: %w", path, err)
		}
	}
	return flink.Snapshot{}, nil
}

// damageError says that a snapshot's own file is to blame, and not its storage.
type damageError struct {
	error

	before string
}

// SoundBefore is the path of the newest sound checkpoint before the damaged one; empty: none is known. Package observe asks for it.
func (e damageError) SoundBefore() string { return e.before }

func firstSound(dir string, checkpoints []flink.Snapshot) string {
	for _, s := range checkpoints {
		path := filepath.Join(dir, s.Path)
		if _, err := readMetadata(path); err == nil {
			return flink.NormalizePath(path)
		}
	}
	return ""
}

// usableCheckpoints are the names and numbers of those that are not void, the highest number first.
func usableCheckpoints(entries []fs.DirEntry) (all []flink.Snapshot) {
	for _, e := range entries {
		if n, ok := flink.CheckpointID(e.Name()); ok && !void(entries, n) {
			all = append(all, flink.Snapshot{Path: e.Name(), ID: n})
		}
	}
	slices.SortFunc(all, func(a, b flink.Snapshot) int { return cmp.Compare(b.ID, a.ID) })
	return all
}

// void reports whether a job's fence has recorded that the job went back behind a checkpoint, and so aborted its transactions.
func void(entries []fs.DirEntry, checkpoint int64) bool {
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
		m := voidName.FindStringSubmatch(e.Name())
		if m == nil {
			return false
		}
		after, _ := strconv.ParseInt(m[1], 10, 64)
		before, _ := strconv.ParseInt(m[2], 10, 64)
		return after < checkpoint && checkpoint < before
	})
}

// Savepoint implements reconcile.Snapshots. Of several it takes the newest. Its ID is its number among the checkpoints of its job.
func (Snapshots) Savepoint(ctx context.Context, r flink.Run, directory string) (flink.Snapshot, error) {
	dir, ok := localPath(directory)
	if !ok {
		return flink.Snapshot{}, unsupported(directory)
	}
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return flink.Snapshot{}, nil // Flink makes it for the first savepoint
	}
	if err != nil {
		return flink.Snapshot{}, fmt.Errorf("list savepoints of run %s: %w", r, err)
	}
	newest := flink.Snapshot{}
	for _, e := range entries {
		if err := ctx.Err(); err != nil {
			return flink.Snapshot{}, context.Cause(ctx)
		}
		if !e.IsDir() {
			continue
		}
		path := filepath.Join(dir, e.Name())
		switch m, err := readMetadata(path); {
		case errors.Is(err, errIncomplete):
		case errors.Is(err, errDamaged):
			return flink.Snapshot{}, damageError{error: fmt.Errorf("savepoint %s: %w", path, err)}
		case err != nil:
			return flink.Snapshot{}, fmt.Errorf("savepoint %s: %w", path, err)
		case m.number >= newest.ID:
			newest = flink.Snapshot{Path: flink.NormalizePath(path), Kind: flink.KindSavepoint, ID: m.number, CompletedAt: m.writtenAt, Run: r}
		}
	}
	return newest, nil
}

// metadata is what the file _metadata tells of a snapshot.
type metadata struct {
	number    int64 // Flink counts the checkpoints and savepoints of a job together
	writtenAt time.Time
}

// readMetadata reads the beginning of a snapshot's _metadata. Flink gives the file its name when it is complete.
func readMetadata(dir string) (metadata, error) {
	f, err := os.Open(filepath.Join(dir, "_metadata"))
	if errors.Is(err, fs.ErrNotExist) || err != nil && isFile(dir) {
		return metadata{}, errIncomplete
	}
	if err != nil {
		return metadata{}, fmt.Errorf("read snapshot: %w", err)
	}
	defer f.Close()
	st, err := f.Stat()
	if err != nil {
		return metadata{}, fmt.Errorf("read snapshot: %w", err)
	}
	var head struct {
		Magic, Version uint32
		Number         int64
	}
	if !st.Mode().IsRegular() || st.Size() < int64(binary.Size(head)) {
		return metadata{}, errDamaged
	}
	if err := binary.Read(f, binary.BigEndian, &head); err != nil {
		return metadata{}, fmt.Errorf("read snapshot: %w", err)
	}
	if head.Magic != metadataMagic {
		return metadata{}, errDamaged
	}
	return metadata{number: head.Number, writtenAt: st.ModTime()}, nil
}

func isFile(path string) bool {
	st, err := os.Stat(path)
	return err == nil && !st.IsDir()
}

// localPath is the path of a file: URI or an absolute path, without _metadata.
func localPath(uri string) (string, bool) {
	return flink.AddressOf(uri).LocalPath()
}

func unsupported(path string) error {
	return fmt.Errorf("%q is no file path, so only a JobManager can read it: %w", path, errors.ErrUnsupported)
}

func notDir(path string, err error) error {
	if err != nil {
		return err
	}
	return fmt.Errorf("%s is not a directory", path)
}
