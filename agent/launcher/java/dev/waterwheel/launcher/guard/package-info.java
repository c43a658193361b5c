/** Decides which operator of a jar or of Python takes which state. It keeps a state only by a rule, and calls no user's function. */
package dev.waterwheel.launcher.guard;
