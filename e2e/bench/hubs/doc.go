// Package hubs makes hubs with many jobs, and runs the real program on them.
package hubs
