// Package ledger checks what the job of internal/example wrote.
//
// If a run ever starts from a wrong snapshot, from none, or twice at once, the files show it: a number is missing, is
// there twice, or does not fit its count. Check streams any amount of output in bounded memory.
package ledger
