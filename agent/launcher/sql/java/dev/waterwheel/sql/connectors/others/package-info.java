/** The connectors of which little more than the name is known. */
package dev.waterwheel.sql.connectors.others;
