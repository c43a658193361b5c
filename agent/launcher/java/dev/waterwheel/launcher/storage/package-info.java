/** Paths and calls of the state storage, which mean the same on each file system. A failure is never an empty answer. */
package dev.waterwheel.launcher.storage;
