// Package connector knows which jars of a Maven repository a connector or format needs, for each version of Flink.
//
// The jars are in table.go, and their checksums in sums.txt. After a change of the table, run
//
//	go run ./internal/tools/generate connectors
//
// and TestConnectorsLoad in e2e/suite for each version of Flink.
package connector
