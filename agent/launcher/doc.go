// Package launcher holds the agent's own Java part: a small jar that stands on
// the class path of each run's JobManager. A job with a Kafka sink also takes it
// to its TaskManagers, where KafkaCommits runs.
//
// The sources are below java/. `make generate` compiles them against the oldest
// supported Flink into launcher.jar, which is committed. A test fails when the
// jar is older than its sources.
//
// The agent runs a class of the jar by flinkrest.Client.Tool. The class works
// inside the JobManager, with its Flink version, file systems and credentials,
// and ends with Answer.give. Runs that an older agent started have no such jar.
package launcher
