// Package blind has the parts of TestBlind that know nothing of Waterwheel's rules: a job with each kind of state, the checker
// of its output, the options of a Flink, the draws of a seed, and damage to a checkpoint.
package blind
