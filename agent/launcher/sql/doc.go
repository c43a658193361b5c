// Package sql holds the program of jobs that have SQL instead of a jar. A run of such a job gets it in the place of the job's
// own jar, so all else is as for other programs.
//
// The sources are below java/; they are built as those of package launcher. The statements come as the argument that
// flink.ProgramOf writes, and flink.SQLStart as a second one.
package sql
