// Package memlimit tells Go's garbage collector the memory limit of the container, which Go does not read by itself. Without it
// the heap may grow to twice what is in use, and the kernel kills a process that would have fitted.
package memlimit
