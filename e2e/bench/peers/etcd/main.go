// Command etcd measures etcd as the hub is measured. Its clients watch their keys.
package main

import "github.com/waterwheel-io/waterwheel/e2e/bench/peers/rival"

func main() {
	rival.Main(rival.Driver{
		Steps: []string{"change", "writers", "resume", "restart", "start"},
		Serve: serve, Client: newClient, Writer: newWriter,
	})
}
