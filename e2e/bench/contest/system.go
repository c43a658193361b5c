package contest

import (
	"context"
	"time"
)

// System is a server with its clients. Each client has a connection and some values of its own and is told when they change.
type System interface {
	// Start starts the server on what it has kept, until it takes connections.
	Start(ctx context.Context) error
	// Connect connects all clients, or after Kill waits for them. It returns when each has its values and will be told of changes.
	Connect(ctx context.Context) error
	// Kill ends the server as a crash does. From then on, each client tries to connect again after each Backoff.
	Kill(ctx context.Context) error
	Clients() int
	Told() *Told
	Writers(n int) (Writer, error)
}

// Writer changes values, from a number of callers at once.
type Writer interface {
	// Change is the i-th change: of one value, which is on disk when it returns. Neighbours concern different clients.
	Change(ctx context.Context, caller, i int) error
	Close()
}

// Resumer is a System with one more client, which has 1,000 values.
type Resumer interface {
	// Join connects that client for the first time.
	Join(ctx context.Context) error
	Leave(ctx context.Context) error
	// ChangeAway changes its i-th value.
	ChangeAway(ctx context.Context, i int) error
	// Return connects it again, until it has been told of a number of changes. It returns how long that took from the dial, and
	// the bytes of the connection.
	Return(ctx context.Context, changes int) (took time.Duration, bytes int64, err error)
}

// Plan says what to measure.
type Plan struct {
	Effort time.Duration // for each thing that goes on as long as one likes
	Wanted func(step string) bool
	Report func(metric string, value float64) // by the names of package figures
}
