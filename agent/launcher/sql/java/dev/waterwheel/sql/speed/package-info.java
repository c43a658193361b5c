/**
 * Chooses the settings for speed that depend on a plan. A rule allows only listed operators and connectors, and gives way to the
 * owner's settings. No setting from here changes the format of state.
 */
package dev.waterwheel.sql.speed;
