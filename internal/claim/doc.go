// Package claim decides whether jobs would share what a source must use alone, such as a replication slot. It is pure.
// An answer has no fact about a job of another tenant. See docs/adr/0057-the-hub-grants-claims.md.
package claim
