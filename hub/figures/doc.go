// Package figures keeps what agents measure of jobs, in memory: the last hour by
// the minute, and the last day by ten minutes. A hub that starts begins anew.
// What a job takes is bounded: see bytesPerJob. It exports that to Prometheus,
// with the state of jobs and clusters.
package figures
