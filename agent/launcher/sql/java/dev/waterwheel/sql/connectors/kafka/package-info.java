/** What is known of Kafka. Each question uses the client and the login of its table, and changes nothing in Kafka. */
package dev.waterwheel.sql.connectors.kafka;
