package dev.waterwheel.launcher.rest;

import static dev.waterwheel.internals.FlinkMembers.QUERY_METRICS;
import static dev.waterwheel.internals.FlinkMembers.REQUEST_METRIC_SERVICES;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.runtime.clusterframework.types.ResourceID;
import org.apache.flink.runtime.execution.ExecutionState;
import org.apache.flink.runtime.executiongraph.ExecutionGraph;
import org.apache.flink.runtime.executiongraph.ExecutionVertex;
import org.apache.flink.runtime.metrics.dump.MetricDump;
import org.apache.flink.runtime.metrics.dump.MetricDumpSerialization.MetricDumpDeserializer;
import org.apache.flink.runtime.metrics.dump.MetricDumpSerialization.MetricSerializationResult;
import org.apache.flink.runtime.metrics.dump.QueryScopeInfo.OperatorQueryScopeInfo;
import org.apache.flink.runtime.resourcemanager.ResourceManagerGateway;
import org.apache.flink.runtime.rpc.RpcService;
import org.apache.flink.runtime.webmonitor.retriever.MetricQueryServiceGateway;

/** Asks the TaskManagers of one attempt how many rows its operators have got. Flink's own store of metrics cannot tell its age. */
final class RowCount {
    private static final Duration ANSWERS_WITHIN = Duration.ofSeconds(5);
    private static final String ROWS = "numRecordsIn";

    private final ExecutionGraph graph;
    private final Set<String> committers;
    private final ResourceManagerGateway resources;
    private final RpcService metrics;
    private final Map<ResourceID, MetricQueryServiceGateway> services = new HashMap<>();

    RowCount(ExecutionGraph graph, Set<String> committers, ResourceManagerGateway resources, RpcService metrics) {
        this.graph = graph;
        this.committers = committers;
        this.resources = resources;
        this.metrics = metrics;
    }

    /** Throws unless each task that has not finished runs, and has answered. */
    long count() throws Exception {
        Set<String> unheard = new HashSet<>();
        Set<ResourceID> taskManagers = new HashSet<>();
        for (ExecutionVertex task : graph.getAllExecutionVertices()) {
            if (task.getExecutionState() == ExecutionState.RUNNING) {
                unheard.add(task.getJobvertexId() + "/" + task.getParallelSubtaskIndex());
                taskManagers.add(task.getCurrentAssignedResourceLocation().getResourceID());
            } else if (task.getExecutionState() != ExecutionState.FINISHED) {
                throw new IllegalStateException("A task is " + task.getExecutionState());
            }
        }
        long rows = 0;
        for (CompletableFuture<MetricSerializationResult> answer : ask(taskManagers)) {
            rows += addUp(new MetricDumpDeserializer().deserialize(await(answer)), unheard);
        }
        if (!unheard.isEmpty()) {
            throw new IllegalStateException(unheard.size() + " tasks have no metrics");
        }
        return rows;
    }

    private List<CompletableFuture<MetricSerializationResult>> ask(Set<ResourceID> taskManagers) throws Exception {
        if (!services.keySet().containsAll(taskManagers)) {
            CompletableFuture<Collection<Tuple2<ResourceID, String>>> all =
                    REQUEST_METRIC_SERVICES.invoke(resources, ANSWERS_WITHIN);
            for (Tuple2<ResourceID, String> address : await(all)) {
                if (taskManagers.contains(address.f0)) {
                    services.put(address.f0, await(metrics.connect(address.f1, MetricQueryServiceGateway.class)));
                }
            }
        }
        List<CompletableFuture<MetricSerializationResult>> answers = new ArrayList<>();
        for (MetricQueryServiceGateway service : services.values()) {
            answers.add(QUERY_METRICS.invoke(service, ANSWERS_WITHIN));
        }
        return answers;
    }

    private long addUp(List<MetricDump> dumps, Set<String> unheard) {
        String job = graph.getJobID().toString();
        long rows = 0;
        for (MetricDump dump : dumps) {
            boolean isOfRows = dump instanceof MetricDump.CounterDump && dump.name.equals(ROWS);
            if (!isOfRows || !(dump.scopeInfo instanceof OperatorQueryScopeInfo)) {
                continue;
            }
            OperatorQueryScopeInfo operator = (OperatorQueryScopeInfo) dump.scopeInfo;
            if (operator.jobID.equals(job) && operator.scope.isEmpty()) {
                unheard.remove(operator.vertexID + "/" + operator.subtaskIndex);
                rows += committers.contains(operator.operatorName) ? 0 : ((MetricDump.CounterDump) dump).count;
            }
        }
        return rows;
    }

    private static <T> T await(CompletableFuture<T> answer) throws Exception {
        return answer.get(ANSWERS_WITHIN.toMillis(), TimeUnit.MILLISECONDS);
    }
}
