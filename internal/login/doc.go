// Package login signs a person in at an OpenID Connect provider, by browser or device code, and keeps the session in a file.
// The client is public: it has no secret, and uses PKCE.
package login
