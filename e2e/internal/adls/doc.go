// Package adls is a mock of the REST interface of Azure Data Lake Storage Gen2, which Azurite lacks. It serves the calls that Flink's
// client for abfs makes to an account with a hierarchical namespace, and keeps the files in memory.
//
// Each file system exists, and no path has an owner or a lease. Nothing was compared with the real service.
package adls
