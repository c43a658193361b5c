package option

// passed are the options and groups of Flink's own that a job may set.
var passed = []string{
	"blob.client.", "blob.fetch.", "blob.offload.minsize", "blob.service.cleanup.interval",
	"classloader.",
	"cleanup-strategy", "cleanup-strategy.",
	"client.",
	"cluster.evenly-spread-out-slots", "cluster.intercept-user-system-exit", "cluster.io-pool.size",
	"cluster.processes.halt-on-fatal-error", "cluster.registration.", "cluster.services.shutdown-timeout",
	"cluster.thread-dump.stacktrace-max-depth", "cluster.uncaught-exception-handling",
	"collect-sink.", "compiler.",
	"dstl.dfs.",
	"events.reporters",
	"execution.allow-client-job-configurations", "execution.async-state.", "execution.batch-shuffle-mode",
	"execution.batch-state-backend.enabled", "execution.batch.", "execution.buffer-timeout.",
	"execution.checkpointing.", "execution.job-listeners", "execution.job-status-changed-listeners", "execution.program-config.",
	"execution.runtime-mode", "execution.sort-keyed-partition.memory", "execution.sort-partition.memory", "execution.sorted-inputs.",
	"execution.state-recovery.from-local", "execution.terminate-application-on-any-job-terminated-exceptionally",
	"external-resource.", "external-resources",
	"fine-grained.", "flink.hadoop.", "fs.",
	"heartbeat.", "hidden.execution.",
	"jmx.server.port",
	"job-event.store.", "job-manager.max-attempts-history-size",
	"jobmanager.adaptive-batch-scheduler.", "jobmanager.adaptive-scheduler.", "jobmanager.execution.attempts-history-size",
	"jobmanager.failure-enrichers", "jobmanager.future-pool.size", "jobmanager.io-pool.size", "jobmanager.partition.",
	"jobmanager.retrieve-taskmanager-hostname", "jobmanager.task-deployment.",
	"library-cache-manager.cleanup.interval",
	"metrics.",
	"pekko.",
	"pipeline.", "plugin.classloader.",
	"resourcemanager.",
	// What REST serves to people. Its address, its keys and how fresh its answers are stay Waterwheel's.
	"rest.flamegraph.", "rest.profiling.", "rest.server.", "rest.cache.checkpoint-statistics.size",
	"restart-strategy.",
	"security.context.factory.classes", "security.delegation.", "security.kerberos.", "security.keytab", "security.module.factory.classes",
	"security.principal",
	"shuffle-service-factory.class",
	"sink.", "slot.", "slotmanager.", "slow-task-detector.", "source.",
	"state.backend.", "state.changelog.", "state.checkpoint.cleaner.parallel-mode", "state.latency-track.", "state.size-track.",
	"table.",
	"task.cancellation-interval", "task.cancellation.",
	"taskmanager.data.ssl.enabled", "taskmanager.debug.", "taskmanager.exit-on-fatal-akka-error", "taskmanager.initial-registration-pause",
	"taskmanager.load-balance.mode", "taskmanager.log.path", "taskmanager.max-registration-pause", "taskmanager.maxRegistrationDuration",
	"taskmanager.memory.managed.consumer-weights", "taskmanager.memory.min-segment-size", "taskmanager.memory.segment-size",
	"taskmanager.memory.starting-segment-size",
	"taskmanager.net.", "taskmanager.network.", "taskmanager.refused-registration-pause", "taskmanager.registration.",
	"taskmanager.runtime.", "taskmanager.slot.timeout", "taskmanager.system-out.",
	"timerservice.exceptional.shutdown.timeout",
	"traces.",
	"web.access-control-allow-origin", "web.adaptive-scheduler.", "web.backpressure.", "web.checkpoints.history",
	"web.exception-history-size", "web.history", "web.log.path", "web.ssl.enabled", "web.timeout",

	// Written below the name of a reporter.
	"class", "enabled", "factory.class", "filter.excludes", "filter.includes", "interval", "scope.", "<parameter>",
}

// closed are first words of keys below which every option is Flink's own. One that is not known there, and resembles a
// known one, is a slip of the pen.
var closed = map[string]bool{
	"blob": true, "classloader": true, "cluster": true, "execution": true, "heartbeat": true, "jobmanager": true, "pekko": true,
	"pipeline": true, "rest": true, "restart-strategy": true, "slot": true, "slotmanager": true, "state": true, "task": true,
	"table": true, "taskmanager": true, "web": true,
}

// open are the groups below those words that belong to connectors and plugins.
var open = []string{"table.catalog-store.", "table.exec.hive.", "table.exec.iceberg."}

// carried are options that package config writes under the name of the version that runs.
var carried = map[string]bool{
	"jobmanager.adaptive-scheduler.resource-wait-timeout":                     true,
	"jobmanager.adaptive-scheduler.resource-stabilization-timeout":            true,
	"jobmanager.adaptive-scheduler.scaling-interval.min":                      true,
	"jobmanager.adaptive-scheduler.submission.resource-wait-timeout":          true,
	"jobmanager.adaptive-scheduler.submission.resource-stabilization-timeout": true,
	"jobmanager.adaptive-scheduler.executing.cooldown-after-rescaling":        true,
}
