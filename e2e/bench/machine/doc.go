// Package machine describes the machine of a run, and how busy it was with other work.
package machine
