// Package postgres keeps the tables of a hub's store in PostgreSQL, and the lease that says which replica may write them.
// It does not look into values.
//
// It promises that a commit happens whole or not at all, and only while its writer is the newest leader and the database
// has all of that leader's earlier commits. Each write is one statement, so a frozen process holds no lock. Nothing relies
// on the state of a connection, so a pooler may stand between.
package postgres
