// Package kafkadist runs one Apache Kafka broker from pinned Maven artifacts, for `waterwheel dev` and for tests. It needs
// Java 17, and no container, root or Maven.
package kafkadist
