// Package shell writes commands that a person can paste into the shell.
package shell
