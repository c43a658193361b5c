/**
 * Proves what a replay does to one table, and makes the sources read again. A replay is exact only if each named rule holds. The
 * proof only reads from other systems.
 */
package dev.waterwheel.sql.replay;
