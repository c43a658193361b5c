/** The facts from which the agent proves that a run may stop. What cannot be read is left out, and so proves nothing. */
package dev.waterwheel.launcher.stop;
