/** What `try` and `test` share: operators that take the place of all sinks, so that no row leaves the job. */
package dev.waterwheel.sql.detour;
