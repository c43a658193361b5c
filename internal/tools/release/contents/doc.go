// Package contents lists the code of others that is in the programs, and writes that list as SPDX and as notices.
//
// The list comes from the Go command and from the console's bundler. A Go module without a known licence is an error.
// The same source and the same Go give the same bytes.
package contents
