// Package flinkimage makes a stand-in for the official Flink image where that cannot be pulled.
//
// It has the same layout: /opt/flink, /opt/java/openjdk, user 9999, and the plugin for S3 in opt, not enabled. System and
// Java are packages of this machine's distribution (Debian 12 or one like it). It has none of Flink's scripts.
package flinkimage
