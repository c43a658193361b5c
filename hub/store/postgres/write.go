package postgres

import (
	"context"
	_ "embed" // the schema
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
)

//go:embed schema.sql
var schemaSQL string

// Kind is what a Change does.
type Kind string

// The kinds of changes.
const (
	Put    Kind = "put"
	Add    Kind = "add"    // an existing value stays
	Delete Kind = "delete" // readers of changes see it
	Trim   Kind = "trim"   // deletes the keys from Key up to End, which is left out; readers of changes do not see it
)

// Change is one step of a commit.
type Change struct {
	Kind            Kind
	Table           string
	Key, End, Value []byte
}

// Commit makes all changes durable, in order, as the commit that follows a position. After ErrFenced none was made; after
// another error that is unknown.
func (db *DB) Commit(ctx context.Context, after Position, changes []Change) error {
	n := len(changes)
	kinds, tables, keys, ends, values := make([]string, n), make([]string, n), make([][]byte, n), make([][]byte, n), make([][]byte, n)
	for i, c := range changes {
		kinds[i], tables[i], keys[i], ends[i], values[i] = string(c.Kind), c.Table, c.Key, c.End, c.Value
	}
	var done bool
	err := db.pool.QueryRow(ctx, `SELECT waterwheel_commit($1, $2, $3, $4, $5, $6, $7)`,
		after.Leader, after.Commits, kinds, tables, keys, ends, values).Scan(&done)
	if err == nil && !done {
		return ErrFenced
	}
	return db.failed(err)
}

// ErrExists says that the database already holds a hub.
var ErrExists = errors.New("already holds a hub")

// Row is a value with its place. A reader of changes gets a nil Value for a deletion.
type Row struct {
	Table      string
	Key, Value []byte
}

// Create makes the tables and fills them in one transaction. Of hub it saves Keys, Schema and Lost. next returns the rows,
// and then one without a Table.
func (db *DB) Create(ctx context.Context, hub State, next func() (Row, error)) error {
	return db.failed(pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		// Replicas that start together all try this.
		if _, err := tx.Exec(ctx, `SELECT pg_advisory_xact_lock(hashtext('waterwheel_hub'))`); err != nil {
			return err
		}
		var exists bool
		if err := tx.QueryRow(ctx, `SELECT EXISTS (SELECT FROM pg_tables WHERE schemaname = current_schema() AND tablename = 'waterwheel_hub')`).Scan(&exists); err != nil {
			return err
		}
		if exists {
			return ErrExists
		}
		if _, err := tx.Exec(ctx, schemaSQL, pgx.QueryExecModeSimpleProtocol); err != nil {
			return fmt.Errorf("create the tables, which the URL's user must be allowed to: %w", err)
		}
		if _, err := tx.Exec(ctx, `INSERT INTO waterwheel_hub (keys, schema, lost) VALUES ($1, $2, $3)`, hub.Keys, hub.Schema, hub.Lost); err != nil {
			return err
		}
		_, err := tx.CopyFrom(ctx, pgx.Identifier{"waterwheel_rows"}, []string{"tbl", "key", "value"}, pgx.CopyFromFunc(func() ([]any, error) {
			r, err := next()
			if r.Table == "" || err != nil {
				return nil, err
			}
			return []any{r.Table, r.Key, r.Value}, nil
		}))
		return err
	}))
}
