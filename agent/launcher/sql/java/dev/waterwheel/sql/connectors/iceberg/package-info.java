/** What is known of Iceberg. */
package dev.waterwheel.sql.connectors.iceberg;
