/** All that the launcher knows of the sources that Flink and the SQL runner bring: generated rows, lists and input formats. */
package dev.waterwheel.launcher.connectors.builtin;
