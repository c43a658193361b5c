// Package measure runs the hub in a contest, and measures what no peer has: changes beside the reports of agents.
package measure
