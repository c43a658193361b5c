/** What holds for each connector of change capture. */
package dev.waterwheel.sql.connectors.cdc;
