// Package figures measures the jobs that run here, at a bounded cost: one look
// at a job takes a request for each of its vertices and three more, and only so
// many looks are under way at a time. If Flink is slow to answer, jobs are
// measured less often.
package figures
