/** All that the launcher knows of Kinesis. Its sinks are not known. */
package dev.waterwheel.launcher.connectors.kinesis;
