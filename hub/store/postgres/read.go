package postgres

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"
)

// silenceLimit ends a snapshot whose server sends nothing, however long the whole may take.
const silenceLimit = 15 * time.Second

// Range returns the values of a table from one key up to another, which is left out, in key order. An empty end is the
// end of the table.
func (db *DB) Range(ctx context.Context, table string, from, end []byte) ([][]byte, error) {
	const sql = `SELECT value FROM waterwheel_rows WHERE tbl = $1 AND key >= $2 AND (length($3::bytea) = 0 OR key < $3) AND value IS NOT NULL ORDER BY key`
	rows, _ := db.pool.Query(ctx, sql, table, from, end) // rows has the error too
	values, err := pgx.CollectRows(rows, pgx.RowTo[[]byte])
	return values, db.failed(err)
}

// Snapshot is the database at one commit. The slices of its rows are valid during the call of each only.
type Snapshot struct {
	State

	query func(each func(Row) error, sql string, args ...any) error
}

// Read calls use with a snapshot, while commits go on.
func (db *DB) Read(ctx context.Context, use func(Snapshot) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	silence := time.AfterFunc(silenceLimit, func() { cancel(errors.New("the server does not answer")) })
	defer silence.Stop()
	err := pgx.BeginTxFunc(ctx, db.pool, pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}, func(tx pgx.Tx) error {
		state, err := readState(ctx, tx)
		if err != nil {
			return err
		}
		return use(Snapshot{State: state, query: func(each func(Row) error, sql string, args ...any) error {
			rows, _ := tx.Query(ctx, sql, args...) // rows has the error too
			defer rows.Close()
			for rows.Next() {
				silence.Reset(silenceLimit)
				raw := rows.RawValues() // pgx asks for bytea in binary form
				if err := each(Row{Table: string(raw[0]), Key: raw[1], Value: raw[2]}); err != nil {
					return err
				}
			}
			return rows.Err()
		}})
	})
	if err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	return db.failed(err)
}

// Get passes one row to each, if it exists.
func (s Snapshot) Get(table string, key []byte, each func(Row) error) error {
	return s.query(each, `SELECT tbl, key, value FROM waterwheel_rows WHERE tbl = $1 AND key = $2 AND value IS NOT NULL`, table, key)
}

// Changes passes the rows of some tables that were put or deleted after a commit, in no order. After -1 these are all rows.
func (s Snapshot) Changes(tables []string, after int64, each func(Row) error) error {
	return s.query(each, `SELECT tbl, key, value FROM waterwheel_rows WHERE written > $1 AND tbl = ANY ($2)`, after, tables)
}

// All passes all rows, by table and key.
func (s Snapshot) All(each func(Row) error) error {
	return s.query(each, `SELECT tbl, key, value FROM waterwheel_rows WHERE value IS NOT NULL ORDER BY tbl, key`)
}
