// Package evens is a bounded test job in SQL, and the checker of its output.
package evens
