/** What is known of JDBC, and how a check asks a database. It reads no row and creates nothing. */
package dev.waterwheel.sql.connectors.jdbc;
