// Package summary reads a job as the API shows it. For a hub that gives no summary, it asks package report.
package summary
