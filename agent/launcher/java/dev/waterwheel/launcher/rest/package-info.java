/**
 * Lets the checkpoints of a job rest while no row flows. It only ever postpones Flink's own trigger, to one interval after a moment
 * at which the job was seen quiet. So a row is committed as soon as without a rest, and a failure of this code ends the rest.
 */
package dev.waterwheel.launcher.rest;
