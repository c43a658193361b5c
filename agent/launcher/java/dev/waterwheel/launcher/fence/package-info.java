/** Keeps a job from committing after a later term has taken it over. It needs only the state storage, and no agent. */
package dev.waterwheel.launcher.fence;
