/**
 * All that the launcher knows of change capture from PostgreSQL. Its questions only read, and never create or move a slot. Its
 * corrections become a part of the job's source.
 */
package dev.waterwheel.launcher.connectors.postgres;
