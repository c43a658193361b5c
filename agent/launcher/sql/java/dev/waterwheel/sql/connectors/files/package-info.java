/** What is known of tables that are files in a directory. */
package dev.waterwheel.sql.connectors.files;
