/** All that the launcher knows of Kafka. It has no client of its own: it uses the library and the login of the job. */
package dev.waterwheel.launcher.connectors.kafka;
