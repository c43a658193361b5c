// Package forward lets a browser reach a hub whose certificate it does not trust. It listens on loopback without TLS, checks the hub
// itself, and adds no credential: whoever finds the port can do what anybody can do at the hub's own.
package forward
