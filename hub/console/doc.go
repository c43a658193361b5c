// Package console serves the hub's web pages, and signs browsers in. The pages call the admin API as every other client does.
//
// The sources of the pages are in web. dist is built from them by `make generate` and committed, so that Go alone builds the hub.
package console
