// Package workloadtest is a SPIFFE Workload API for tests: one trust domain, on a socket of its own.
package workloadtest
