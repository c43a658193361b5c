// Package logins runs a job with each login to a cloud's storage that the manual names, and with logins that must fail.
//
// The values come from the manual's pages. The chart and agent/render turn them into pods, whose commands run here as processes,
// with Flink's real plugins. Mocks answer at the clouds' own names and addresses. So the tests run in a network namespace of their
// own that has only loopback, where nothing can reach a real cloud. `make test-long PART=logins` runs them.
package logins
