package postgres

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// Why a database that answers does not commit.
var (
	// ErrReadOnly says that the server refused a write, which therefore changed nothing.
	ErrReadOnly = errors.New("the server is read-only")
	// ErrNoStandby says that commits wait for a synchronous standby.
	ErrNoStandby = errors.New("commits wait for a synchronous standby")
	// ErrNoCommit says that commits fail or hang for another reason.
	ErrNoCommit = errors.New("the server does not commit")
)

// emptyWrite changes no value, and waits for standbys as waterwheel_commit does.
const emptyWrite = `UPDATE waterwheel_hub SET one = one
	RETURNING CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN set_config('synchronous_commit', 'on', true) END`

// CheckCommit returns nil if the database commits a write within a time, and otherwise why it does not.
func (db *DB) CheckCommit(ctx context.Context, limit time.Duration) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	committed := make(chan error, 1)
	go func() {
		_, err := db.pool.Exec(ctx, emptyWrite)
		committed <- err
	}()
	select {
	case err := <-committed:
		return db.failed(err)
	case <-time.After(limit):
		return db.explainWait(ctx, limit)
	}
}

// explainWait must be called while the write still waits. That may be for the lock of another write, so all sessions count.
func (db *DB) explainWait(ctx context.Context, limit time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, connectLimit)
	defer cancel()
	var waitsForStandby bool
	var standbys string
	err := db.pool.QueryRow(ctx, `SELECT EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep'),
		current_setting('synchronous_standby_names')`).Scan(&waitsForStandby, &standbys)
	switch {
	case err != nil:
		return db.failed(err)
	case waitsForStandby:
		return fmt.Errorf("%s: %w (synchronous_standby_names is %q)", db, ErrNoStandby, standbys)
	}
	return fmt.Errorf("%s: %w within %s", db, ErrNoCommit, limit)
}

// commitRefusal is ErrReadOnly or ErrNoCommit if an error of the server or of pgx means that; otherwise nil.
func commitRefusal(err error) error {
	const readOnlyTransaction, diskFull, noPrivilege = "25006", "53100", "42501"
	if errors.Is(err, pgconn.ErrReadOnlyConnection) || errors.Is(err, pgconn.ErrStandbyConnection) {
		return ErrReadOnly
	}
	refusal, ok := errors.AsType[*pgconn.PgError](err)
	if !ok {
		return nil
	}
	switch refusal.Code {
	case readOnlyTransaction:
		return ErrReadOnly
	case diskFull, noPrivilege:
		return ErrNoCommit
	}
	return nil
}
