/** Runs `waterwheel test`. Files take the place of all sources, and the same files always give the same result. */
package dev.waterwheel.sql.cases;
