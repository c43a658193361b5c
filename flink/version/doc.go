// Package version is the table of supported Flink versions. CONTRIBUTING.md says how to add one.
package version
