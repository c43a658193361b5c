// Package client calls the API of a Waterwheel hub, with a token or an admin's certificate.
//
// The messages are in proto/gen/waterwheel/admin/v1 and proto/gen/waterwheel/flink/v1. Errors of calls are those of Connect:
// connect.CodeOf gives their code. A Client is safe for concurrent use. It sets no deadlines, so give each call a context with one.
package client
