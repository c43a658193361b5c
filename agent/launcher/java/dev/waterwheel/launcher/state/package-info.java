/** Reads, checks, copies and sweeps snapshots. It changes no snapshot: another view of one is a new file beside it. */
package dev.waterwheel.launcher.state;
