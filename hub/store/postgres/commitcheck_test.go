package postgres

import (
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

func TestARefusedCommitIsToldFromAnAbsentServer(t *testing.T) {
	for _, c := range []struct{ err, want error }{
		{&pgconn.PgError{Code: "25006"}, ErrReadOnly},
		{pgconn.ErrReadOnlyConnection, ErrReadOnly},
		{pgconn.ErrStandbyConnection, ErrReadOnly},
		{&pgconn.PgError{Code: "53100"}, ErrNoCommit},
		{&pgconn.PgError{Code: "57P01"}, nil}, // the server shuts down
		{io.ErrUnexpectedEOF, nil},
	} {
		if got := commitRefusal(fmt.Errorf("statement: %w", c.err)); !errors.Is(got, c.want) {
			t.Errorf("%v: got %v, want %v", c.err, got, c.want)
		}
	}
}
