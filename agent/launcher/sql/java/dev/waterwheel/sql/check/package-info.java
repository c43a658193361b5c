/** Asks other systems whether an edit can start. A question changes nothing there, and waits for a limited time. */
package dev.waterwheel.sql.check;
