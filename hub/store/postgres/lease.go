package postgres

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// ErrFenced says that a statement changed nothing, because another replica leads or the database lost commits.
var ErrFenced = errors.New("this replica no longer leads")

// Position is a point in the history of a database. Each leader has a random id and numbers each commit once.
type Position struct {
	Leader  string
	Commits int64
}

// Addresses are the host:port at which other replicas reach a leader.
type Addresses struct{ Agents, Admin string }

// State is the one row that describes the hub.
type State struct {
	Position
	Addresses
	Keys     string   // fingerprint of the hub's keys
	Schema   int      // the newest with which a replica has led
	Leased   bool     // the leader's lease has not ended
	Lost     bool     // commits were lost, and no leader has dealt with that yet
	Previous Position // at which the leader took over
	Pruned   int64    // deletions up to this commit can no longer be read
}

// Continues reports whether the rows changed after p lead from the state at p to s.
func (s State) Continues(p Position) bool {
	reaches := func(end Position) bool { return end.Leader == p.Leader && end.Commits >= p.Commits }
	return p.Commits >= s.Pruned && (reaches(s.Position) || reaches(s.Previous))
}

// Lacks reports whether s is known to lack commits that were made up to p.
func (s State) Lacks(p Position) bool {
	return s.Commits < p.Commits || s.Previous.Leader == p.Leader && s.Previous.Commits < p.Commits
}

type querier interface {
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
}

func readState(ctx context.Context, q querier) (s State, err error) {
	var readOnly bool
	err = q.QueryRow(ctx, `SELECT leader, commits, agents, admin, keys, schema, lease_end > clock_timestamp(), lost, previous, since, pruned,
		pg_is_in_recovery() FROM waterwheel_hub`).Scan(
		&s.Leader, &s.Commits, &s.Agents, &s.Admin, &s.Keys, &s.Schema, &s.Leased, &s.Lost, &s.Previous.Leader, &s.Previous.Commits, &s.Pruned, &readOnly)
	if err == nil && readOnly {
		err = fmt.Errorf("%w: it is a standby, and the URL must lead to the primary", ErrReadOnly)
	}
	return s, err
}

// State reads the hub's row.
func (db *DB) State(ctx context.Context) (State, error) {
	s, err := readState(ctx, db.pool)
	return s, db.failed(err)
}

// Claim makes the caller the leader, if the lease has ended, the database is at a position, and no newer schema has led.
// Otherwise it returns ErrFenced.
func (db *DB) Claim(ctx context.Context, at Position, self Addresses, schema int, lease time.Duration) (Position, error) {
	next := Position{Leader: rand.Text(), Commits: at.Commits}
	return next, db.fenced(ctx, `UPDATE waterwheel_hub
		SET previous = leader, since = commits, leader = $3, agents = $4, admin = $5, schema = $6, lease_end = clock_timestamp() + $7::interval
		WHERE leader = $1 AND commits = $2 AND schema <= $6 AND lease_end <= clock_timestamp()`,
		at.Leader, at.Commits, next.Leader, self.Agents, self.Admin, schema, lease)
}

// Renew makes the lease end after a time from now; 0 releases it.
func (db *DB) Renew(ctx context.Context, at Position, lease time.Duration) error {
	return db.fenced(ctx, `UPDATE waterwheel_hub SET lease_end = clock_timestamp() + $3::interval WHERE leader = $1 AND commits >= $2`,
		at.Leader, at.Commits, lease)
}

// ReportLoss sets State.Lost and fences the leader, so that the next one deals with the loss.
func (db *DB) ReportLoss(ctx context.Context) error {
	return db.fenced(ctx, `UPDATE waterwheel_hub SET lost = true, previous = leader, since = commits, leader = $1, lease_end = 'epoch'`, rand.Text())
}

// ClearLoss is called by the leader that has dealt with State.Lost.
func (db *DB) ClearLoss(ctx context.Context, at Position) error {
	return db.fenced(ctx, `UPDATE waterwheel_hub SET lost = false WHERE leader = $1`, at.Leader)
}

func (db *DB) fenced(ctx context.Context, update string, args ...any) error {
	done, err := db.pool.Exec(ctx, update, args...)
	if err == nil && done.RowsAffected() == 0 {
		return ErrFenced
	}
	return db.failed(err)
}
