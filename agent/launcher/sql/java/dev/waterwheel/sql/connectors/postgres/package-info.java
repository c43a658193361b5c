/** What is known of change capture from PostgreSQL. */
package dev.waterwheel.sql.connectors.postgres;
