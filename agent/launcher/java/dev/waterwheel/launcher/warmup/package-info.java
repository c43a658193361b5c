/** Does ahead what makes a start slow. A failure here costs only time: the start does the same work itself. */
package dev.waterwheel.launcher.warmup;
