/**
 * Runs the steps of a job that have no state on single rows, in the thread of a check. No row reaches a sink or a state, so it changes
 * nothing.
 */
package dev.waterwheel.launcher.probe;
