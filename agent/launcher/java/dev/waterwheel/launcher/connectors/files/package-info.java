/** All that the launcher knows of the sources and sinks for files. It reads their settings, and opens no file. */
package dev.waterwheel.launcher.connectors.files;
