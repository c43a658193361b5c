package main

// The hub's image has no root certificates, and the hub has to verify its OpenID Connect provider. The system's roots count
// wherever there are any.
import _ "golang.org/x/crypto/x509roots/fallback"
