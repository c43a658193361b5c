/** All that the launcher knows of change capture from PostgreSQL. It only reads, and never creates or moves a slot. */
package dev.waterwheel.launcher.connectors.postgres;
