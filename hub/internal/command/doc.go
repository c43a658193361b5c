// Package command decides whether a job takes a command now, and as what. Commands, previews, remedies, rollouts, drains and new
// values of secrets all ask it. It only reads: hub/jobs saves what it decides.
package command
