// Package workload takes an X.509 SVID and trust bundles from a SPIFFE Workload API, and makes TLS configurations of them.
//
// It promises: nothing waits for the Workload API; while it is away the last SVID is used until it expires, and Trouble says so;
// each handshake uses the SVID and the bundles of that moment, and none is resumed; a peer is verified against the bundle of its own
// trust domain only. What a verified peer may do is the caller's decision.
//
// It imports internal/identity, go-spiffe and gRPC.
package workload
