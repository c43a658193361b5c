/** All that the launcher knows of Iceberg. It changes no id and no state of an operator. */
package dev.waterwheel.launcher.connectors.iceberg;
