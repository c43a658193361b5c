// Package joblog describes the output of a job's processes, and makes its lines safe to print.
package joblog
