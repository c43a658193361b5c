package engine

import (
	"errors"
	"io/fs"
	"os"
	"strconv"
)

// threads is how many busy threads of this machine all containers together weigh as much as.
const threads = 4

// weigh gives the containers of an engine of our own a fair part of the processors. They are all in one control group, and
// to the scheduler a group that nobody has weighed is one thread among those outside: beside tests that keep twenty busy, a
// cluster would stand still for minutes.
func weigh(root string) error {
	for path, weight := range map[string]int{
		root + "/cpu/docker/cpu.shares": 1024 * threads, // version 1 of control groups
		root + "/docker/cpu.weight":     100 * threads,  // version 2
	} {
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
			continue // of the other version, or systemd's, which weighs for itself
		}
		if err := os.WriteFile(path, []byte(strconv.Itoa(weight)), 0o644); err != nil {
			return err
		}
	}
	return nil
}
