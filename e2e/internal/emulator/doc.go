// Package emulator starts servers on loopback that Flink's plugins take for S3, Azure and GCS. Each ends with its test.
//
// A Server has an endpoint and static credentials, so no client looks for others. `make test-long PART=storage` fetches the programs.
package emulator
