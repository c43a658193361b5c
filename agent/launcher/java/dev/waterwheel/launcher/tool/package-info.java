/** How a tool answers the agent: in JSON, and with digests in place of a program's texts. */
package dev.waterwheel.launcher.tool;
