/**
 * The classes that agents and launchers of each release know by name: the programs, and the exception whose text they read. Keep
 * their names and arguments.
 */
package dev.waterwheel.sql;
