/** The classes that others know by name: entry points, exceptions that the agent reads, and what the SQL runner calls. Agents of other releases use them too, so none moves. FloorPlanTest lists them. */
package dev.waterwheel.launcher;
