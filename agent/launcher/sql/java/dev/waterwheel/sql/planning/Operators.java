package dev.waterwheel.sql.planning;

import dev.waterwheel.sql.plan.Chains;
import dev.waterwheel.sql.plan.Flow;
import dev.waterwheel.sql.plan.Identities;
import dev.waterwheel.sql.plan.Lineage;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.Premises;
import dev.waterwheel.sql.plan.Reads;
import dev.waterwheel.sql.plan.Steps;
import dev.waterwheel.sql.script.Digests;
import dev.waterwheel.sql.script.Settings;
import dev.waterwheel.sql.script.Statement;
import dev.waterwheel.sql.script.Tables;
import dev.waterwheel.sql.tree.Tree;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.flink.runtime.util.EnvironmentInformation;
import org.apache.flink.streaming.api.graph.StreamGraphHasherV2;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.api.operators.SimpleOperatorFactory;
import org.apache.flink.streaming.api.operators.StreamOperatorFactory;
import org.apache.flink.streaming.api.operators.UdfStreamOperatorFactory;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.util.StringUtils;
import org.slf4j.LoggerFactory;

/** Describes the operators of a planned job. */
final class Operators {
    private final Session session;
    private final PlannedJob job;
    private final Plan plan;
    private final Map<Object, Lineage> lineages = new HashMap<>();
    private final Map<Object, Map<String, Long>> feeds = new HashMap<>();
    private final Map<List<Object>, Integer> roles = new HashMap<>();

    Operators(Session session, PlannedJob job, Plan plan) {
        this.session = session;
        this.job = job;
        this.plan = plan;
    }

    /** Fills the plan. It takes the {@link Readers} of the session's INSERTs. */
    void describe(Plan before, List<Integer> readers) {
        Iterator<Integer> reader = readers.iterator();
        plan.flinkVersion = EnvironmentInformation.getVersion();
        plan.script = Statement.digest(session.script);
        plan.normalized = Statement.normalizedDigest(session.script);
        plan.key = before.key;
        plan.queries = Statement.queryDigest(session.script, plan.key);
        plan.tables = Identities.identify(plan.catalogTables, before);
        plan.addresses = UsedTables.digestAddresses(plan.usedTables);
        session.inserts.forEach((statement, insert) -> {
            ContextResolvedTable table = insert.getContextResolvedTable();
            Plan.Inserts inserts = plan.inserts.computeIfAbsent(identity(table), name -> new Plan.Inserts());
            inserts.table = table.getIdentifier().getObjectName();
            inserts.standIn = session.changes.standIns.containsKey(table.getIdentifier());
            inserts.reader = reader.next();
            inserts.lines.add(statement.line);
            Set<String> locations = Tables.locations(table);
            inserts.destination = locations.isEmpty() ? "" : Digests.digest(locations, Tables.isFiles(table));
        });
        trace(new ArrayList<>(job.nodes));
        new TreeMap<>(new StreamGraphHasherV2().traverseStreamGraphAndGenerateHashes(job.graph)).forEach((id, hash) -> {
            StreamNode node = job.graph.getStreamNode(id);
            Plan.Operator operator = describe(node, job.ownerOf(node));
            operator.position = StringUtils.byteToHexString(hash);
            plan.operators.add(operator);
        });
        try {
            describeSteps(new Steps(job.settings, plan.steps));
            plan.tree = job.finishTree();
            if (plan.tree != null) {
                describeTree();
            }
        } catch (RuntimeException e) { // the job must run all the same
            LoggerFactory.getLogger(Operators.class)
                    .warn("The plan cannot be described, so no edit is proven to keep its state", e);
            plan.steps.clear();
            plan.tree = null;
            plan.operators.forEach(operator -> operator.step = -1);
        }
        // These digests name the owner's version of the job, so the settings for speed are no part of them.
        Settings given = session.tableSettings();
        plan.resolved = Digests.keyed(
                plan.key,
                session.script.stream()
                        .map(statement -> statement.key + statement.text())
                        .toArray(),
                given.all);
        plan.fingerprint = fingerprint(given);
        plan.edition = plan.fingerprint;
    }

    private void describeSteps(Steps steps) {
        Map<Object, List<Plan.Operator>> owned = plan.operators.stream()
                .filter(operator -> !operator.batching)
                .collect(Collectors.groupingBy(operator -> job.ownerOf(operator.node)));
        Map<Object, Flow> flows = new LinkedHashMap<>();
        for (Object node : job.nodes) {
            boolean holdsState = owned.getOrDefault(node, List.of()).stream().anyMatch(operator -> operator.stateful);
            flows.put(
                    node,
                    new Flow(
                            lineages.get(node),
                            PlannedJob.inputs(node).stream().map(flows::get).collect(Collectors.toList()),
                            holdsState));
        }
        flows.forEach((node, flow) -> {
            if (flow.holdsState || flow.step.kind.equals("Sink")) {
                Set<String> tables = new TreeSet<>(feeds.get(node).keySet());
                int number = steps.add(flow, tables);
                owned.getOrDefault(node, List.of()).forEach(operator -> operator.step = number);
                Plan.Step step = plan.steps.get(number);
                step.node = owned.getOrDefault(node, List.of()).stream()
                        .filter(operator -> operator.stateful)
                        .map(operator -> operator.node)
                        .findFirst()
                        .orElse(null);
                step.assigners = step.options == null ? null : Chains.assignersOf(step.node, job.graph);
            }
        });
        try {
            describeInAnySpelling(flows);
        } catch (RuntimeException | StackOverflowError e) { // all other edits can still be judged
            LoggerFactory.getLogger(Operators.class).warn("An expression cannot be read, so its spelling counts", e);
        }
    }

    /** Follows the rows once more. The digests of the planner's own texts have to stay, since saved plans have them. */
    private void describeInAnySpelling(Map<Object, Flow> written) {
        Map<Object, Flow> flows = new HashMap<>();
        written.forEach((node, flow) -> {
            List<Flow> inputs = PlannedJob.inputs(node).stream().map(flows::get).collect(Collectors.toList());
            List<Lineage> origins = inputs.stream().map(input -> input.step).collect(Collectors.toList());
            flows.put(node, new Flow(new Lineage(node, origins, plan.tables, true), inputs, flow.holdsState));
        });
        plan.operators.stream()
                .map(operator -> operator.node)
                .forEach(node -> plan.spellings.put(
                        meaningOf(node, lineages.get(job.ownerOf(node))),
                        meaningOf(node, flows.get(job.ownerOf(node)).step)));
        for (Plan.Step step : plan.steps) {
            if (step.premises.containsKey(Premises.FILTER)) {
                plan.spellings.put(
                        step.premises.get(Premises.FILTER),
                        Digests.digest(flows.get(step.flow.step.node).filtersOnChanges));
            }
        }
    }

    /** Adds to each statement what Flink has made of it. */
    private void describeTree() {
        Tree tree = plan.tree;
        tree.seal(plan.key);
        plan.tables.forEach((name, table) -> tree.identities.put(name, table.identity));
        Iterator<Tree.Insert> inserts = tree.inserts.iterator();
        session.inserts.values().forEach(insert -> inserts.next().table = identity(insert.getContextResolvedTable()));
        for (Tree.Insert insert : tree.inserts) {
            List<Flow> sinks = plan.sinksOf(insert);
            insert.changing = sinks.stream().anyMatch(Flow::readsChanges);
            insert.materialized = sinks.stream().anyMatch(sink -> sink.holdsState);
            insert.key = sinks.stream().map(Steps::keyOf).distinct().count() == 1 ? Steps.keyOf(sinks.get(0)) : null;
            insert.destination = plan.inserts.get(insert.table).destination;
            insert.optimized.standIn = plan.inserts.get(insert.table).standIn;
            insert.optimized.results.addAll(
                    sinks.size() == 1 ? sinks.get(0).inputs.get(0).reads.columns : List.of());
            for (Flow sink : sinks) {
                Reads.add(sink.reads.keys, "", insert.optimized.keys);
                sink.upstream.stream()
                        .filter(flow -> !flow.inputs.isEmpty())
                        .forEach(flow -> insert.optimized.operators.add(flow.step.kind));
            }
        }
    }

    /** Of a sink only the filter counts: a check can have planned a stand-in, and the start must name the same change. */
    private String fingerprint(Settings settings) {
        Set<String> parts = new TreeSet<>();
        plan.operators.stream()
                .filter(operator -> operator.stateful && !operator.sink)
                .forEach(operator -> parts.add(operator.meaning + operator.locations));
        plan.steps.forEach(step -> parts.add(
                step.tables + String.valueOf(step.sink ? step.premises.get(Premises.FILTER) : step.premises)));
        return Digests.digest(plan.flinkVersion, plan.normalized, parts, settings.effective);
    }

    private String identity(ContextResolvedTable table) {
        return plan.tables.get(Tables.name(table)).identity;
    }

    /** Follows the rows from the sources, then back from the sinks. */
    private void trace(List<Object> steps) {
        for (Object step : steps) {
            lineages.put(
                    step,
                    new Lineage(
                            step,
                            PlannedJob.inputs(step).stream().map(lineages::get).collect(Collectors.toList()),
                            plan.tables,
                            false));
            feeds.put(step, new TreeMap<>());
        }
        Collections.reverse(steps);
        for (Object step : steps) {
            Lineage lineage = lineages.get(step);
            if (feeds.get(step).isEmpty()) {
                feeds.get(step).put(lineage.table == null ? lineage.meaning : identity(lineage.table), 1L);
            }
            for (Object input : PlannedJob.inputs(step)) {
                feeds.get(step).forEach((table, paths) -> feeds.get(input).merge(table, paths, Long::sum));
            }
        }
    }

    private Plan.Operator describe(StreamNode node, Object step) {
        Lineage lineage = lineages.get(step);
        boolean source = lineage.kind.equals("TableSourceScan");
        String code = codeOf(job.withoutBatches(node));
        Plan.Operator operator = new Plan.Operator();
        operator.sink = lineage.kind.equals("Sink");
        operator.label = lineage.label();
        operator.meaning = meaningOf(node, lineage);
        operator.filters = lineage.filters;
        operator.exact = lineage.exact;
        // A sink of files would go on writing below the path in its state.
        operator.locations =
                source || operator.sink && Tables.isFiles(lineage.table) ? Tables.locations(lineage.table) : Set.of();
        operator.role = code + "#" + roles.merge(List.of(step, code), 1, Integer::sum);
        operator.node = node;
        operator.parallelism = node.getParallelism();
        operator.feeds = feeds.get(step);
        operator.reader = operator.feeds.keySet().stream()
                .filter(plan.inserts::containsKey)
                .mapToInt(table -> plan.inserts.get(table).reader)
                .findAny()
                .orElse(0);
        operator.stateful = PlannedJob.holdsState(node);
        operator.batching = job.onlyBatches(node);
        return operator;
    }

    private static String meaningOf(StreamNode node, Lineage lineage) {
        boolean holdsRowsByKey = lineage.kind.equals("Sink") && codeOf(node).contains("Materializer");
        if (!holdsRowsByKey) {
            return lineage.meaning;
        }
        Object key = lineage.table.getResolvedSchema().getPrimaryKeyIndexes();
        return Digests.digest(lineage.meaning, lineage.inputRows(), key);
    }

    /** The class that does an operator's work. */
    static String codeOf(StreamNode operator) {
        StreamOperatorFactory<?> factory = operator.getOperatorFactory();
        Object code = factory;
        if (factory instanceof UdfStreamOperatorFactory) {
            code = ((UdfStreamOperatorFactory<?>) factory).getUserFunction();
        } else if (factory instanceof SimpleOperatorFactory) {
            code = ((SimpleOperatorFactory<?>) factory).getOperator();
        }
        return code.getClass().getName().replaceAll("\\$.*", "").replaceAll(".*\\.", "");
    }
}
