// Package auth finds out who calls the admin API: by a certificate, a service token, or an ID token of an OpenID Connect
// provider. It creates and revokes these credentials, and limits the rate of each caller.
//
// Every check reads the store, so a revocation applies to the next call on any connection. What a caller may do is decided
// by the table in hub/admin.
package auth
