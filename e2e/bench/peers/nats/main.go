// Command nats measures the key-value store of NATS JetStream as the hub is measured.
package main

import "github.com/waterwheel-io/waterwheel/e2e/bench/peers/rival"

func main() {
	rival.Main(rival.Driver{
		Steps: []string{"change", "writers", "resume", "restart"},
		Serve: serve, Client: newClient, Writer: newWriter,
	})
}
