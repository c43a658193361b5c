/**
 * Takes a job with SQL from its script to Flink: it plans, judges, saves the plan, and submits. A check goes the same way, and changes
 * nothing.
 */
package dev.waterwheel.sql.submit;
