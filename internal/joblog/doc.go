// Package joblog describes the output of a job's processes.
package joblog
