/**
 * The questions that the launcher asks of each connector, and the classes that ask them for a whole job. A question that no connector
 * answers is "not known", which is never taken for safe.
 *
 * <p>Each connector is one package below this one, and one line in META-INF/services. No other package refers to one.
 */
package dev.waterwheel.launcher.connectors;
