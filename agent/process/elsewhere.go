package process

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

const (
	// elsewhereRecord names the directory that a program has chosen for its checkpoints. The launcher writes it into the
	// expected directory before the first of them commits.
	elsewhereRecord   = "_elsewhere"
	maxElsewhereBytes = 4096
)

// followElsewhere returns the directory that has a job's checkpoints, and adds its entries to those of the expected one.
func followElsewhere(expected string, entries []fs.DirEntry) (string, []fs.DirEntry, error) {
	if !slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == elsewhereRecord }) {
		return expected, entries, nil
	}
	record := filepath.Join(expected, elsewhereRecord)
	address, err := readElsewhere(record)
	if err != nil {
		return "", nil, err
	}
	// Without the job's id, the directory can have checkpoints of other runs, with higher numbers.
	if filepath.Base(address) != filepath.Base(expected) {
		return "", nil, fmt.Errorf("%s names no directory that has only the checkpoints of this run", record)
	}
	dir, ok := localPath(address)
	if !ok {
		return "", nil, unsupported(address)
	}
	checkpoints, err := os.ReadDir(dir)
	if err == nil && len(checkpoints) == 0 {
		err = fmt.Errorf("the program wrote them to %s, which is empty", dir)
	}
	return dir, slices.Concat(entries, checkpoints), err
}

func readElsewhere(record string) (string, error) {
	info, err := os.Lstat(record)
	if err != nil {
		return "", err
	}
	if !info.Mode().IsRegular() || info.Size() > maxElsewhereBytes {
		return "", fmt.Errorf("%s must be a file of at most %d bytes", record, maxElsewhereBytes)
	}
	address, err := os.ReadFile(record)
	return string(address), err
}
