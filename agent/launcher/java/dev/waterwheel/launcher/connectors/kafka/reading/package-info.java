/** What the past of a Kafka source has its tasks do. A source without skips ahead and without a move back gets none of it. */
package dev.waterwheel.launcher.connectors.kafka.reading;
