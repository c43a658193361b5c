/**
 * Lets Flink plan a script, and describes the result as a plan. Nothing here starts a job, or decides whether an edit is allowed.
 */
package dev.waterwheel.sql.planning;
