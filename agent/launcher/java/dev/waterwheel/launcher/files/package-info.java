/** The files of RocksDB: where a run keeps them, and how the next run fetches and borrows them. Configurations name Backend. */
package dev.waterwheel.launcher.files;
