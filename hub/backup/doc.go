// Package backup makes backups of a running hub's store: on a schedule into a directory, and one at a time for admins to download.
//
// A file with the name of a backup is complete and checked. The name says which hub wrote it, so a new hub that finds the directory
// deletes no backup of the old one.
package backup
