package snapshots

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// sweeper is a Flink that knows the files of deleted runs, which stay while a later checkpoint names them.
type sweeper interface {
	Inventory(ctx context.Context, endpoint, directory string) (flink.Inventory, error)
	Sweep(ctx context.Context, endpoint, directory string, names []string) (done bool, err error)
}

// size is what a job takes in its state storage.
type size struct {
	bytes, released int64
	partly          bool
}

// sweep is the last deletion of released files.
type sweep struct {
	at      time.Time // zero: the next one is due
	trouble string    // why it failed
}

// list reads a job's state storage.
func (k *Keeper) list(ctx context.Context, j *job, endpoint, directory string) (err error) {
	var have flink.Inventory
	if s, ok := k.flink.(sweeper); ok {
		have, err = s.Inventory(ctx, endpoint, directory)
	} else {
		have.Stored, have.More, err = k.flink.Stored(ctx, endpoint, directory)
	}
	if err != nil {
		return err
	}
	j.stored, j.more, j.size = have.Stored, have.More, size{bytes: have.Bytes, released: have.Released, partly: have.Partly}
	j.health.mark(j.stored)
	if have.Released == 0 {
		j.sweep.trouble = ""
	}
	return nil
}

func (k *Keeper) deleteAndSweep(ctx context.Context, j *job, endpoint, directory string, names []string) error {
	s, ok := k.flink.(sweeper)
	if !ok {
		return k.flink.Delete(ctx, endpoint, directory, names)
	}
	done, err := s.Sweep(ctx, endpoint, directory, names)
	if j.sweep.at = (time.Time{}); done {
		j.sweep = sweep{at: time.Now()}
	}
	return err
}

// sweep deletes released files. After a failure it waits for its next time, and holds up nothing else.
func (k *Keeper) sweep(ctx context.Context, j *job, o flink.Order, endpoint, directory string) {
	j.readAt = time.Time{}
	err := k.deleteAndSweep(ctx, j, endpoint, directory, nil)
	if err == nil || ctx.Err() != nil {
		return
	}
	k.log.Info("released files are not deleted", telemetry.KeyJob, o.Tenant+"/"+o.Name, telemetry.Err(err))
	j.sweep = sweep{at: time.Now(), trouble: sentence(fmt.Errorf("files of deleted runs cannot be deleted: %w", err))}
	if id := pruneID(o.Requests); id != "" {
		j.results.refuse(id, forJob(j.sweep.trouble, o.Name))
	}
}

// forJob puts a job's name into the commands that a JobManager advises.
func forJob(text, name string) string {
	return strings.NewReplacer(" JOB ", " "+name+" ", " JOB`", " "+name+"`").Replace(text)
}
