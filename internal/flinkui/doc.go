// Package flinkui serves the pages of a job's Flink to a browser, in a sandbox. The job's program can write these pages, so
// they get no origin: they can read no cookie, storage or answer of the server that they come from.
package flinkui
