// Package access tests roles, tokens and logins against a real hub on loopback, with the real command line and a real OpenID
// Connect provider. The hub's clusters are only invited, so it needs no agent.
package access
