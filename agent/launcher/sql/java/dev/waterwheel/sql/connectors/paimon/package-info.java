/** What is known of Paimon. */
package dev.waterwheel.sql.connectors.paimon;
