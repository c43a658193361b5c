// Package figures measures the jobs that run here, at a bounded cost: one look
// at a job takes a request for each of its vertices and three more. Each job has
// its own clock, and one look at a time. A Flink that is slow to answer delays
// only the figures of its own job.
package figures
