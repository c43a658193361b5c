/**
 * Finds out whether a Flink without our jars can continue from a job's snapshot. The answer is a script with a place for all state,
 * or the obstacles. Only an export needs this package; the offer of a replay asks it too.
 */
package dev.waterwheel.sql.plain;
