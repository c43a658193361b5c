// Package discover writes the columns of a table. It says which tries read the table's records or its schema, and makes a
// CREATE TABLE of their rows. Each type is one with which Flink's format reads all of those records with their values.
//
// It does no I/O. Names from records stay names in the declaration, and no value is in it.
package discover
