// Package agent measures what the agent asks of a real API server without nodes. Its benchmarks have the build tag
// apiserver; docs/benchmarks.md has the commands and explains the figures.
//
// The agent's real parts run as a ServiceAccount with the rights that its chart grants. A stand-in answers for Flink.
// Requests are counted from the API server's audit log. No hub takes part: orders go into the agent's records by the
// call that its session makes for a frame.
package agent
