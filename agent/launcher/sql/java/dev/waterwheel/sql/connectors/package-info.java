/**
 * The questions that the runner asks of a connector, and the types of their answers. A question that a connector does not answer
 * is "not known", which never passes for safe.
 *
 * <p>Each connector has a package below this one, and a line in META-INF/services. No other class refers to those packages. This
 * package depends on no other of the runner.
 */
package dev.waterwheel.sql.connectors;
