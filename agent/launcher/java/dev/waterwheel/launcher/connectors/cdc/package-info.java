/** What the connectors for change capture share. It is no connector itself, and knows no database. */
package dev.waterwheel.launcher.connectors.cdc;
