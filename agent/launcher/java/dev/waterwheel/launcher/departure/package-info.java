/** Lets the pods of a run leave in order when Kubernetes evicts them. Departure decides, and the other classes act. */
package dev.waterwheel.launcher.departure;
