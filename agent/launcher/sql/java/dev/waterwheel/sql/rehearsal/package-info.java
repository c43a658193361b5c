/**
 * The functions that the job of `cluster check` calls. The SQL of that job names their classes, so these keep their names.
 */
package dev.waterwheel.sql.rehearsal;
