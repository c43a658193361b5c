package rival

import (
	"context"
	"crypto/tls"
	"net"
)

// Driver is how to run and use one kind of server.
type Driver struct {
	// Steps are what it takes part in.
	Steps []string
	// Serve runs the server until the process ends.
	Serve func(ctx context.Context, s Setup) error
	// Client makes the client with a name. It is told the values that belong to it.
	Client func(s Setup, name string, told func(value []byte)) Client
	Writer func(s Setup) (Writer, error)
}

// Setup is what server, clients and writers have in common.
type Setup struct {
	Dir     string // the server's data, and the certificates of all
	Addr    string
	Clients []string // names
	TLS     *tls.Config
}

// Client is one client over all its connections.
type Client interface {
	// Connect returns when it will be told of all that changed since its last connection. dial opens the connection.
	Connect(ctx context.Context, dial func(context.Context) (net.Conn, error)) error
	Close()
}

// Value belongs to a client.
type Value struct {
	Client string
	Name   string
	Data   []byte
}

// Writer changes values.
type Writer interface {
	Put(ctx context.Context, v Value) error
	Close()
}

// Starter is the Writer of a server that takes part in the step "start".
type Starter interface {
	PutAll(ctx context.Context, values []Value) error
	// Read fails if the server does not have a value.
	Read(ctx context.Context, v Value) error
}
