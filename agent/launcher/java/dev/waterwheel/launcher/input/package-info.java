/**
 * What was done to the input of a job: skips, seeks, and where each source began. Each run saves that past at its start, from the
 * past of the run whose snapshot it takes. So it goes wherever the state goes. It is bounded, and a cut is a part of it.
 */
package dev.waterwheel.launcher.input;
