/** Brings the jars that a spec names to this JobManager, each checked against its sum, and keeps them for later runs. */
package dev.waterwheel.launcher.jars;
