/** All that the launcher knows of Paimon. Its sinks are not known. */
package dev.waterwheel.launcher.connectors.paimon;
