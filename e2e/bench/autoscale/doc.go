// Package autoscale tries rules for the parallelism of streaming jobs on a model of such jobs. Its test checks that
// flink/scale reaches its goals. BenchmarkRules prints how well each rule does; docs/benchmarks.md has the command.
package autoscale
