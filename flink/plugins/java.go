package plugins

// NewestJava is the last Java on which Flink's file systems for buckets work. The Hadoop in them asks for the current user in a way
// that later ones refuse.
const NewestJava = 22
