/** Runs `waterwheel try`. It reads only sources that are known to change nothing, and writes to no sink. */
package dev.waterwheel.sql.trial;
