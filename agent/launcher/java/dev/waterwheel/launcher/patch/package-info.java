/**
 * Corrects the classes of a job's libraries before they are loaded. A correction changes only the bodies of methods, so saved state
 * and serialized objects stay compatible. It applies whole or not at all.
 */
package dev.waterwheel.launcher.patch;
