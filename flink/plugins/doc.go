// Package plugins decides which of Flink's built-in plugins a run gets.
//
// Schemes says which file systems a job names. Only the image or distribution
// knows which plugins it has, so the rest is a shell script that runs there
// before Flink starts, in a pod and on a host alike. The script changes nothing
// in the distribution: it fills a directory with symbolic links.
// On a host, the agent downloads the Jar for what the script Lacks.
//
// It may import flink and what pure packages may of the standard library.
package plugins
