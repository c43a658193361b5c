// Package minio gives a test a real object store: MinIO as a process of this machine, with buckets that keep versions.
//
// It promises that the server ends with its test, and that a stop in between loses nothing.
package minio
