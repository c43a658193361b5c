// Package helptest is for the tests of a program's help. It checks the examples of its commands without running them, and keeps the
// generated pages in docs/reference up to date.
package helptest
