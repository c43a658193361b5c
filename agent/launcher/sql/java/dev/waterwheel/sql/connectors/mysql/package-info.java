/** What is known of change capture from MySQL. */
package dev.waterwheel.sql.connectors.mysql;
