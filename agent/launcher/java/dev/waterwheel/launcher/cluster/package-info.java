/** The JobManager in which this code runs, and what it notes of each job. It depends on no subject of the launcher. */
package dev.waterwheel.launcher.cluster;
