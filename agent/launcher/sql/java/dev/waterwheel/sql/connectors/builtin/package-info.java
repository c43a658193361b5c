/** What is known of the connectors that Flink brings, and that reach no other system. */
package dev.waterwheel.sql.connectors.builtin;
