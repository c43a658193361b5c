// Package pairs has the decisions of TestPairs: the list of all that touches rows or state, the jobs in which each two of them
// meet, their SQL, and the tables that they must write. It imports only the standard library, so it shares no code with the product.
package pairs
