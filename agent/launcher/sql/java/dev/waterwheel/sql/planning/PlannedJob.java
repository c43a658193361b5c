package dev.waterwheel.sql.planning;

import static dev.waterwheel.internals.PlannerMembers.AFTER_TRANSLATION;
import static dev.waterwheel.internals.PlannerMembers.BEFORE_TRANSLATION;
import static dev.waterwheel.internals.PlannerMembers.EXECUTOR;
import static dev.waterwheel.internals.PlannerMembers.INPUT_EDGES;
import static dev.waterwheel.internals.PlannerMembers.OPTIMIZE;
import static dev.waterwheel.internals.PlannerMembers.RESOURCES;
import static dev.waterwheel.internals.PlannerMembers.ROOT_NODES;
import static dev.waterwheel.internals.PlannerMembers.SINK_NAMES;
import static dev.waterwheel.internals.PlannerMembers.SOURCE_OF_EDGE;
import static dev.waterwheel.internals.PlannerMembers.TO_NODES;
import static dev.waterwheel.internals.PlannerMembers.TO_QUERY;
import static dev.waterwheel.internals.PlannerMembers.TO_SCALA;
import static dev.waterwheel.internals.PlannerMembers.TO_TRANSFORMATIONS;
import static dev.waterwheel.internals.PlannerMembers.TRANSFORMATION;

import dev.waterwheel.sql.script.Settings;
import dev.waterwheel.sql.speed.Twins;
import dev.waterwheel.sql.tree.Repetition;
import dev.waterwheel.sql.tree.Tree;
import dev.waterwheel.sql.tree.TreeReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.flink.api.dag.Transformation;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.api.transformations.SinkTransformation;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.delegation.Executor;
import org.apache.flink.table.operations.ModifyOperation;
import org.apache.flink.table.resource.ResourceManager;
import org.slf4j.LoggerFactory;

/**
 * Plans INSERTs as Flink does when it executes them, and keeps the planner's nodes. Flink's compiled plan would have them too,
 * but not every query has one.
 */
public final class PlannedJob {
    /** Each comes after its inputs. */
    public final Set<Object> nodes = new LinkedHashSet<>();

    /** The last node of each INSERT. */
    final List<Object> roots = new ArrayList<>();

    public final StreamGraph graph;

    /** Those with which the graph was made. */
    final Settings settings;

    /** Has the statements before they were optimized. It is null for a batch job, and if the planner's objects cannot be read. */
    private final TreeReader statements;

    private final Map<Integer, Object> owners = new HashMap<>();
    private final Map<String, Object> sinks = new HashMap<>();

    /** The ids of operators that exist only for a mini-batch. They have no state. */
    private final Set<Integer> batching = new HashSet<>();

    /** By the id of each operator with state that works in batches, the operator that it stands for. */
    private final Map<Integer, StreamNode> unbatched = new HashMap<>();

    /**
     * Takes the {@link Readers} of the INSERTs. The reader of trees is null for a job without state. The last argument is that of
     * {@link FastJob.Planner}.
     */
    PlannedJob(
            TableEnvironmentImpl tables,
            List<ModifyOperation> inserts,
            List<Integer> readers,
            TreeReader reader,
            Settings settings,
            Consumer<Set<Object>> beforeCode) {
        Object planner = tables.getPlanner();
        BEFORE_TRANSLATION.call(planner);
        List<Object> queries = new ArrayList<>();
        inserts.forEach(insert -> queries.add(TO_QUERY.call(planner, insert)));
        this.settings = settings;
        statements = reader == null ? null : read(reader, queries);
        Map<Integer, List<Object>> apart = new TreeMap<>();
        for (int i = 0; i < queries.size(); i++) {
            apart.computeIfAbsent(readers.get(i), number -> new ArrayList<>()).add(queries.get(i));
        }
        List<Object> plans = new ArrayList<>();
        for (List<Object> together : apart.values()) {
            Object sequence = TO_SCALA.call(TO_SCALA.ownerIn(planner.getClass().getClassLoader()), together);
            Object optimized = OPTIMIZE.call(planner, sequence);
            plans.add(TO_NODES.call(planner, optimized, false));
        }
        plans.forEach(plan -> roots.addAll(ROOT_NODES.<List<?>>call(plan)));
        roots.forEach(this::visit);
        beforeCode.accept(nodes);
        List<Transformation<?>> transformations = new ArrayList<>();
        for (Object plan : plans) {
            transformations.addAll(TO_TRANSFORMATIONS.<List<Transformation<?>>>call(planner, plan));
            BEFORE_TRANSLATION.call(planner); // the translation has undone it
        }
        nodes.forEach(node -> claim(TRANSFORMATION.get(node), node));
        AFTER_TRANSLATION.call(planner);

        RESOURCES.<ResourceManager>get(tables).addJarConfiguration(tables.getConfig());
        String name = "insert-into_" + String.join(",", SINK_NAMES.<List<String>>call(tables, inserts));
        graph = (StreamGraph) EXECUTOR.<Executor>get(tables)
                .createPipeline(transformations, tables.getConfig().getConfiguration(), name);
    }

    private PlannedJob(PlannedJob plain, PlannedJob batched) {
        nodes.addAll(plain.nodes);
        roots.addAll(plain.roots);
        statements = plain.statements;
        settings = batched.settings;
        graph = batched.graph;
    }

    /**
     * This job with the operators and settings of its twin. They keep this job's nodes, so a mini-batch changes the meaning of no state. Null: the
     * operators with state are not the same.
     */
    PlannedJob runningAs(PlannedJob batched, Twins twins) {
        PlannedJob job = new PlannedJob(this, batched);
        Map<Object, List<StreamNode>> unmatched = graph.getStreamNodes().stream()
                .filter(PlannedJob::holdsState)
                .collect(Collectors.groupingBy(this::ownerOf));
        for (StreamNode operator : batched.graph.getStreamNodes()) {
            Object node = batched.ownerOf(operator);
            job.owners.put(operator.getId(), twins.plainOf(node));
            if (Twins.onlyBatches(node)) {
                job.batching.add(operator.getId());
            } else if (holdsState(operator)) {
                List<StreamNode> own = unmatched.getOrDefault(twins.plainOf(node), List.of());
                if (own.isEmpty()) {
                    return null;
                }
                StreamNode twin = own.remove(0);
                if (Twins.worksInBatches(node)) {
                    job.unbatched.put(operator.getId(), twin);
                } else if (!Operators.codeOf(operator).equals(Operators.codeOf(twin))) {
                    return null;
                }
            }
        }
        return unmatched.values().stream().allMatch(List::isEmpty) ? job : null;
    }

    /** Of other operators only a snapshot tells. */
    static boolean holdsState(StreamNode operator) {
        return operator.getInEdges().isEmpty() || operator.getStateKeySerializer() != null;
    }

    public boolean onlyBatches(StreamNode operator) {
        return batching.contains(operator.getId());
    }

    /** The operator that the job has in this place without a mini-batch. */
    StreamNode withoutBatches(StreamNode operator) {
        return unbatched.getOrDefault(operator.getId(), operator);
    }

    /** A tree gets its settings only here, so they are those of the graph. It returns null if the statements were not read. */
    Tree finishTree() {
        return statements == null ? null : statements.finish(settings.effective);
    }

    /** It throws if the statements were not read. */
    List<Repetition> readRepetitions() {
        return Objects.requireNonNull(statements).readRepetitions();
    }

    private static TreeReader read(TreeReader reader, List<Object> queries) {
        try {
            queries.forEach(reader::add);
            return reader;
        } catch (RuntimeException | StackOverflowError e) { // the job must run all the same
            LoggerFactory.getLogger(PlannedJob.class)
                    .warn("The statements cannot be saved, so no edit is proven to keep its state", e);
            return null;
        }
    }

    public static List<Object> inputs(Object node) {
        List<Object> inputs = new ArrayList<>();
        INPUT_EDGES.<List<?>>call(node).forEach(edge -> inputs.add(SOURCE_OF_EDGE.call(edge)));
        return inputs;
    }

    private void visit(Object node) {
        if (!nodes.contains(node)) {
            inputs(node).forEach(this::visit);
            nodes.add(node);
        }
    }

    private void claim(Transformation<?> transformation, Object node) {
        if (transformation == null || owners.putIfAbsent(transformation.getId(), node) != null) {
            return;
        }
        // Flink makes the operators of such a sink later. Their names begin with the sink's, which therefore has to be
        // unique.
        while (transformation instanceof SinkTransformation
                && sinks.putIfAbsent(transformation.getName() + ": ", node) != null) {
            transformation.setName(transformation.getName() + "[" + sinks.size() + "]");
        }
        transformation.getInputs().forEach(input -> claim(input, node));
    }

    /** The planner's node that an operator belongs to. */
    public Object ownerOf(StreamNode operator) {
        Object owner = owners.get(operator.getId());
        String name = operator.getOperatorName();
        for (int end = name.lastIndexOf(": "); owner == null && end >= 0; end = name.lastIndexOf(": ", end - 1)) {
            owner = sinks.get(name.substring(0, end + 2));
        }
        if (owner != null) {
            return owner;
        }
        return operator.getInEdges().isEmpty()
                ? nodes.iterator().next()
                : ownerOf(graph.getSourceVertex(operator.getInEdges().get(0)));
    }
}
