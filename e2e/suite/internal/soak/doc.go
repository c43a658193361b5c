// Package soak has the decisions of TestSoak: which events a seed draws, whether a job's output accounts for each record,
// and whether a figure stays level. It imports only the standard library, so it shares no code with the product.
package soak
