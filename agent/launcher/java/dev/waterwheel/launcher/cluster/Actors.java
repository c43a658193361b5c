package dev.waterwheel.launcher.cluster;

import static dev.waterwheel.internals.FlinkMembers.ACTORS;
import static dev.waterwheel.internals.FlinkMembers.ACTORS_LOCK;
import static dev.waterwheel.internals.FlinkMembers.EXECUTING_GRAPH;
import static dev.waterwheel.internals.FlinkMembers.SCHEDULER;
import static dev.waterwheel.internals.FlinkMembers.SCHEDULER_STATE;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.flink.api.common.JobID;
import org.apache.flink.runtime.executiongraph.ExecutionGraph;
import org.apache.flink.runtime.jobmaster.JobMaster;
import org.apache.flink.runtime.rpc.RpcService;
import org.apache.flink.runtime.scheduler.adaptive.AdaptiveScheduler;

/** The parts of this JobManager that run now, reached through its RPC service. */
public final class Actors {
    private final RpcService service;

    public Actors(RpcService service) {
        this.service = service;
    }

    public <T> List<T> list(Class<T> type) {
        synchronized (ACTORS_LOCK.<Object>get(service)) {
            return ACTORS.<Map<?, ?>>get(service).values().stream()
                    .filter(type::isInstance)
                    .map(type::cast)
                    .collect(Collectors.toList());
        }
    }

    /** The graph of a streaming job that neither restarts nor stops. */
    public Optional<ExecutionGraph> findExecuting(JobID job) {
        return list(JobMaster.class).stream()
                .map(SCHEDULER::<Object>get)
                .filter(AdaptiveScheduler.class::isInstance)
                .map(SCHEDULER_STATE::<Object>get)
                .filter(EXECUTING_GRAPH::isExpectedIn)
                .map(state -> EXECUTING_GRAPH.<ExecutionGraph>call(state))
                .filter(graph -> graph.getJobID().equals(job))
                .findAny();
    }
}
