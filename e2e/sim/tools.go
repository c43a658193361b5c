package sim

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Tools is a fake Flink whose JobManagers can also list the state storage.
type Tools struct{ REST }

var errNoTool = errors.New("there is no such tool here")

// Stored implements snapshots.Flink: the newest snapshot of each run, and all savepoints, newest first.
func (t Tools) Stored(_ context.Context, endpoint, directory string) (stored []flink.Stored, more int32, err error) {
	p := t.place
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, _, ok := t.at(endpoint); !ok {
		return nil, 0, errors.New("connection refused")
	}
	for r := range p.runs {
		p.settle(r)
	}
	newest := map[string]flink.Stored{}
	for _, s := range p.paths {
		if s.Run.UID != path.Base(directory) {
			continue
		}
		name := fmt.Sprintf("t%d/r%d", s.Run.Term, s.Run.Run)
		if s.Kind == flink.KindSavepoint {
			name = fmt.Sprintf("savepoints/t%d-r%d-0", s.Run.Term, s.Run.Run)
		}
		if s.CompletedAt.After(newest[name].At) {
			newest[name] = flink.Stored{Name: name, Path: s.Path, Kind: s.Kind, At: s.CompletedAt}
		}
	}
	for _, s := range newest {
		stored = append(stored, s)
	}
	slices.SortFunc(stored, func(a, b flink.Stored) int { return b.At.Compare(a.At) })
	return stored, 0, nil
}

// Delete implements snapshots.Flink.
func (Tools) Delete(context.Context, string, string, []string) error { return errNoTool }

// Copy implements snapshots.Flink.
func (Tools) Copy(context.Context, string, string, string) (bool, error) { return false, errNoTool }

// Save implements snapshots.Flink.
func (Tools) Save(context.Context, string, string, string, string) error { return errNoTool }

// Saved implements snapshots.Flink.
func (Tools) Saved(context.Context, string, string, string) (flink.Trigger, error) {
	return flink.Trigger{}, errNoTool
}
