// Package storage runs StorageContractTest of agent/launcher on each of Flink's file systems that has a server for
// loopback. `make test-long PART=storage` fetches the servers and runs it.
package storage
