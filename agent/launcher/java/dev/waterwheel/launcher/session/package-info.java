/** Flink's JobManager with our parts put into it: the fence, the watch of sources, and the departure of pods. */
package dev.waterwheel.launcher.session;
