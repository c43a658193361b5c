/**
 * Decides whether an edit keeps the job's state, which ways its owner has otherwise, and what the owner is told. An edit without a
 * proof is refused, unless a consent names that very change.
 */
package dev.waterwheel.sql.keep;
