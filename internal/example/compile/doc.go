// Package compile makes jars of the Java programs that tests run on real Flink.
//
// A jar is made once and cached by what it was made from. Jar may be called from
// many goroutines and processes at once.
//
// It may import the standard library, internal/flinkdist (for the compiler and
// the place of the cache) and internal/javajar.
package compile
