// Package framework drives Waterwheel with real Flink for the scenarios in e2e/suite, through the built command line.
//
// An Env is a hub with two clusters, on this host (package host) or in Kubernetes (package kind). A Job belongs to one
// test and is deleted with it. Methods that take a *testing.T end the test when they fail. Results are checked against
// Flink's REST API and the job's output, never against the product's status alone.
package framework
