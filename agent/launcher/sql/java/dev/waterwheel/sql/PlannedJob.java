package dev.waterwheel.sql;

import dev.waterwheel.sql.tree.Tree;
import dev.waterwheel.sql.tree.TreeReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
final class PlannedJob {
    /** Each comes after its inputs. */
    final Set<Object> nodes = new LinkedHashSet<>();

    final StreamGraph graph;

    /** The statements before they were optimized; null: a batch job, or the planner's objects cannot be read. */
    final Tree tree;

    private final Map<Integer, Object> owners = new HashMap<>();
    private final Map<String, Object> sinks = new HashMap<>();

    /** The reader is null for a job without state. */
    PlannedJob(TableEnvironmentImpl tables, List<ModifyOperation> inserts, TreeReader reader, Settings settings) {
        Object planner = tables.getPlanner();
        Reflect.call(planner, "beforeTranslation");
        List<Object> queries = new ArrayList<>();
        inserts.forEach(insert -> queries.add(Reflect.call(planner, "translateToRel", insert)));
        tree = reader == null ? null : read(reader, queries, settings);
        Object optimized = Reflect.call(
                planner, "optimize", toScala(queries, planner.getClass().getClassLoader()));
        Object plan = Reflect.call(planner, "translateToExecNodeGraph", optimized, false);
        List<Transformation<?>> transformations = Reflect.call(planner, "translateToPlan", plan);
        Reflect.call(planner, "afterTranslation");
        Reflect.<List<?>>call(plan, "getRootNodes").forEach(this::visit);

        Reflect.<ResourceManager>field(tables, "resourceManager").addJarConfiguration(tables.getConfig());
        String name = "insert-into_"
                + String.join(",", Reflect.<List<String>>call(tables, "extractSinkIdentifierNames", inserts));
        graph = (StreamGraph) Reflect.<Executor>field(tables, "execEnv")
                .createPipeline(transformations, tables.getConfig().getConfiguration(), name);
    }

    private static Tree read(TreeReader reader, List<Object> queries, Settings settings) {
        try {
            queries.forEach(reader::add);
            return reader.finish(settings.effective);
        } catch (RuntimeException | StackOverflowError e) { // the job must run all the same
            LoggerFactory.getLogger(PlannedJob.class)
                    .warn("The statements cannot be saved, so no edit is proven to keep its state", e);
            return null;
        }
    }

    private static Object toScala(List<Object> list, ClassLoader planner) {
        try {
            return Reflect.call(planner.loadClass("scala.collection.JavaConverters"), "asScalaBuffer", list);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("This version of Flink has another planner", e);
        }
    }

    static List<Object> inputs(Object node) {
        List<Object> inputs = new ArrayList<>();
        Reflect.<List<?>>call(node, "getInputEdges").forEach(edge -> inputs.add(Reflect.call(edge, "getSource")));
        return inputs;
    }

    private void visit(Object node) {
        if (!nodes.contains(node)) {
            inputs(node).forEach(this::visit);
            nodes.add(node);
            claim(Reflect.field(node, "transformation"), node);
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
    Object ownerOf(StreamNode operator) {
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
