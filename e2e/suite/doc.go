// Package suite has the scenarios on real Flink. Each has its own jobs and runs alone:
//
//	go test -tags e2e      ./e2e/suite -v -run 'TestMove$'                 on this host
//	go test -tags e2e,kind ./e2e/suite -v -run 'TestMove$' -timeout 1h     in kind clusters
//
// -flink chooses the Flink version, -short leaves out repetitions, and -seed and -rounds vary the random tests.
package suite
