/** All that the launcher knows of change capture from MySQL. It only reads, and never joins as a replica. */
package dev.waterwheel.launcher.connectors.mysql;
