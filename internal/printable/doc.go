// Package printable writes out the characters that could command a terminal or reorder a line. Jobs, agents and other tenants
// write much of what a person reads, so each text passes through here on its way to a terminal, a chat or kubectl.
package printable
