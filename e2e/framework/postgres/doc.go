// Package postgres gives a test its own PostgreSQL server from the system's package, with logical replication.
package postgres
