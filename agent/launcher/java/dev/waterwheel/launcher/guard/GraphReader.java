package dev.waterwheel.launcher.guard;

import static dev.waterwheel.internals.ConnectorMembers.COMMITTABLE_SERIALIZER;
import static dev.waterwheel.internals.ConnectorMembers.ENUMERATOR_SERIALIZER;
import static dev.waterwheel.internals.ConnectorMembers.SPLIT_SERIALIZER;
import static dev.waterwheel.internals.ConnectorMembers.WRITER_SERIALIZER;
import static dev.waterwheel.internals.GraphMembers.ACCUMULATOR_TYPES;
import static dev.waterwheel.internals.GraphMembers.EVICTING_WINDOW_STATE;
import static dev.waterwheel.internals.GraphMembers.REDUCE_SERIALIZER;
import static dev.waterwheel.internals.GraphMembers.ROW_TYPES;
import static dev.waterwheel.internals.GraphMembers.SINK;
import static dev.waterwheel.internals.GraphMembers.SOURCE;
import static dev.waterwheel.internals.GraphMembers.USER_FUNCTION;
import static dev.waterwheel.internals.GraphMembers.WINDOW_ASSIGNER;
import static dev.waterwheel.internals.GraphMembers.WINDOW_STATE;

import dev.waterwheel.internals.DeclaredMethod;
import dev.waterwheel.internals.Feature;
import dev.waterwheel.internals.Fields;
import dev.waterwheel.internals.Fit;
import dev.waterwheel.launcher.Restorable;
import dev.waterwheel.launcher.code.SourceLines;
import dev.waterwheel.launcher.code.TraitsReader;
import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.guard.ProgramGraph.Operator;
import dev.waterwheel.launcher.guard.ProgramGraph.Role;
import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.api.common.state.StateDescriptor;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.api.common.typeutils.TypeSerializerSnapshot;
import org.apache.flink.api.java.typeutils.ResultTypeQueryable;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.graph.StreamEdge;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamGraphHasherV2;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.api.operators.SimpleOperatorFactory;
import org.apache.flink.util.TimeUtils;

/** Describes the graph that a program has built. It opens no operator and calls no function of the program. */
final class GraphReader {
    static final String TTL = "table.exec.state.ttl";

    private static final Map<String, String> SETTINGS =
            Map.of(TTL, "0", "table.local-time-zone", "default", "table.exec.legacy-cast-behaviour", "DISABLED");

    /** How the planner describes an operator, with or without its number. */
    private static final Pattern PLANNED = Pattern.compile("(?s)\\[\\d+]:.*|(Sink: |Source: )?[A-Z]\\w+\\(\\w+=\\[.*");

    /** The name of a table's writer or committer. */
    private static final Pattern PART_OF_SINK = Pattern.compile(".*\\[\\d+]: .*");

    /** Numbers that the planner takes from counters of its JVM. */
    private static final Pattern COUNTED = Pattern.compile("^\\[\\d+]:|\\[\\d+](?=: [\\w ]+$)"
            + "|(?<=\\*anonymous_\\w{1,60})\\$\\d+|(?<=Unregistered_\\w{1,60}_)\\d+");

    /** The name of an aggregate's result, which is not in its state. */
    private static final Pattern ALIAS = Pattern.compile(" AS [\\w$]+(?=[,\\]])");

    /** The lineage of rows that come from DataStream operators alone. */
    private static final String STREAM = "stream";

    private static final List<DeclaredMethod> SERIALIZERS =
            List.of(SPLIT_SERIALIZER, ENUMERATOR_SERIALIZER, WRITER_SERIALIZER, COMMITTABLE_SERIALIZER);

    private static final int MOST_NAMED_INPUTS = 2;
    private static final int LONGEST_NAME = 80;

    private final StreamGraph graph;
    private final TraitsReader traits;
    private final Map<Integer, byte[]> ids;
    private final Map<Integer, Operator> read = new TreeMap<>();

    /** What each operator adds to the lineage of the next ones. */
    private final Map<Operator, String> outputs = new HashMap<>();

    private GraphReader(StreamGraph graph, TraitsReader traits) {
        this.traits = traits;
        this.graph = graph;
        ids = new StreamGraphHasherV2().traverseStreamGraphAndGenerateHashes(graph);
    }

    static ProgramGraph read(StreamGraph graph, String program, ClassLoader classes) {
        Fit.require(Feature.STATE_CHECK);
        GraphReader reader = new GraphReader(graph, new TraitsReader(classes, program));
        graph.getStreamNodes().forEach(reader::operator);
        ProgramGraph described = new ProgramGraph();
        described.flink = Restorable.flink();
        described.program = program;
        described.operators.addAll(reader.read.values());
        Map<String, Integer> seen = new HashMap<>();
        for (Operator operator : described.operators) {
            int count = seen.merge(operator.label, 1, Integer::sum);
            operator.label += count > 1 ? " #" + count : "";
        }
        SourceLines lines = new SourceLines(classes);
        for (StreamNode node : graph.getStreamNodes()) {
            Operator operator = reader.read.get(node.getId());
            operator.alone = KeyGroups.isInLoneTask(node, graph);
            if (operator.stateful && !operator.named) {
                operator.whereabouts = reader.findWhereabouts(node, lines);
            }
        }
        if (described.operators.stream().anyMatch(operator -> operator.table)) {
            SETTINGS.forEach((key, unset) -> described.settings.put(key, setting(graph, key, unset)));
        }
        return described;
    }

    /** Whether a class is of the program or its libraries, and not of Java or Flink. */
    static boolean isUsers(Class<?> type) {
        return !type.isArray()
                && Stream.of("java.", "jdk.", "sun.", "scala.", "org.apache.flink.")
                        .noneMatch(type.getName()::startsWith);
    }

    private static String setting(StreamGraph graph, String key, String unset) {
        String value = graph.getJobConfiguration().getString(key, unset).trim();
        if (key.equals(TTL)) {
            return TimeUtils.parseDuration(value).toMillis() + " ms";
        }
        return value.equalsIgnoreCase(unset) ? unset : value;
    }

    private Operator operator(StreamNode node) {
        Operator known = read.get(node.getId());
        if (known != null) {
            return known;
        }
        Operator operator = new Operator();
        read.put(node.getId(), operator);
        operator.id = new OperatorID(ids.get(node.getId())).toHexString();
        operator.uidHash = Objects.toString(node.getUserHash(), "").toLowerCase(Locale.ROOT);
        operator.named = node.getTransformationUID() != null || node.getUserHash() != null;
        operator.table = isPlanned(node) || isScan(node);
        operator.label = label(node, operator.table);
        operator.key = node.getStateKeySerializer();
        readCode(node, operator);
        String query = COUNTED.matcher(description(node)).replaceAll("");
        if (operator.table) {
            String rows = operator.role == Role.SINK ? "" : columns(node);
            operator.work = Digest.of(
                    kindOf(node).endsWith("Aggregate") ? ALIAS.matcher(query).replaceAll("") : query, rows);
        }
        readLineage(node, operator);
        if (operator.table) {
            traits.notePlanned(node, operator.lineage, operator.stateful);
        } else {
            operator.traits = traits.read(node, code(node), operator.origin, operator.stateful);
        }
        // The operators after it name its columns by their aliases.
        outputs.put(operator, operator.table ? Digest.of(operator.lineage, query) : operator.lineage);
        return operator;
    }

    /** Returns a text such as "Job.java:42, after Filter at Job.java:40". */
    private String findWhereabouts(StreamNode node, SourceLines lines) {
        Operator operator = read.get(node.getId());
        if (operator.table) {
            // The planner has named the steps before it, so only its sources tell a person where it is.
            return operator.upstream.stream()
                    .filter(input -> input.role == Role.SOURCE)
                    .map(source -> "after " + source.label)
                    .sorted()
                    .limit(MOST_NAMED_INPUTS)
                    .collect(Collectors.joining(", "));
        }
        String inputs = node.getInEdges().stream()
                .map(graph::getSourceVertex)
                .map(input -> read.get(input.getId()).label
                        + lines.locate(USER_FUNCTION.ofAny(code(input))).replaceFirst("^.", " at $0"))
                .distinct()
                .limit(MOST_NAMED_INPUTS)
                .collect(Collectors.joining(" and "));
        return Stream.of(lines.locate(USER_FUNCTION.ofAny(code(node))), inputs.replaceFirst("^.", "after $0"))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(", "));
    }

    private static String description(StreamNode node) {
        return Objects.requireNonNullElse(node.getOperatorDescription(), node.getOperatorName());
    }

    private static boolean isPlanned(StreamNode node) {
        boolean ofSink = PART_OF_SINK.matcher(node.getOperatorName()).matches();
        return ofSink || PLANNED.matcher(description(node)).matches() || Connectors.isPartOfTable(code(node));
    }

    /** Some connectors, such as Kafka's, name a table's source themselves. Its rows reach the planner's operators unconverted. */
    private boolean isScan(StreamNode node) {
        return node.getInEdges().isEmpty()
                && isOfTableRows(node.getTypeSerializerOut())
                && node.getOutEdges().stream()
                        .map(graph::getTargetVertex)
                        .anyMatch(next -> isPlanned(next) && !kindOf(next).equals("TableSourceScan"));
    }

    private static boolean isOfTableRows(TypeSerializer<?> serializer) {
        return serializer != null && className(serializer).equals("RowDataSerializer");
    }

    /** The types of the rows that an operator sends, and their names if its description has none. */
    private static String columns(StreamNode node) {
        Object source = isPlanned(node) ? null : SOURCE.ofAny(code(node));
        if (source instanceof ResultTypeQueryable && !isUsers(source.getClass())) {
            return String.valueOf(((ResultTypeQueryable<?>) source).getProducedType());
        }
        return typeNames(ROW_TYPES.ofAny(node.getTypeSerializerOut()));
    }

    private static String label(StreamNode node, boolean table) {
        String name =
                table ? node.getOperatorName().replaceAll("\\[\\d+]|\\$\\d+|(?s)\\(.*", "") : node.getOperatorName();
        String uid = node.getTransformationUID();
        return name.substring(0, Math.min(name.length(), LONGEST_NAME)) + (uid == null ? "" : " (uid " + uid + ")");
    }

    private void readCode(StreamNode node, Operator operator) {
        Object code = code(node);
        if (code == null) {
            return; // the head or tail of an iteration
        }
        Object function = USER_FUNCTION.ofAny(code);
        Object sink = SINK.ofAny(code);
        Object connector = node.getInEdges().isEmpty() ? SOURCE.ofAny(code) : sink;
        operator.connector = connector;
        operator.commitsById = Connectors.SINKS.stream().anyMatch(known -> known.commitsById(code));
        if (node.getInEdges().isEmpty()) {
            operator.role = Role.SOURCE;
            operator.origin = connector == null
                    ? ""
                    : Connectors.ask(Connectors.SOURCES, known -> known.identifyInput(connector))
                            .orElse("");
            readInputs(operator);
        } else if (sink != null || isPartOfSink(node, code)) {
            operator.role = Role.SINK;
        }
        Object main = Stream.of(connector, function, code)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
        // The planner picks among variants of an operator, and Flink renames them. Its description says what one does.
        boolean byDescription = operator.table && operator.role != Role.SOURCE && connector == null;
        String part = operator.role == Role.SINK ? node.getOperatorName().replaceFirst("(?s).*: |.*", "") : "";
        if (operator.table) {
            operator.changesRows = operator.role == Role.SOURCE
                    ? Changelogs.sourceChangesRows(main)
                    : Changelogs.operatorChangesRows(kindOf(node), code);
        }
        operator.kind = Digest.of(byDescription ? kindOf(node) : className(main), part);
        operator.stateful = operator.key != null
                || operator.role == Role.SOURCE
                || function instanceof CheckpointedFunction
                || Connectors.isPartOfTable(code);
        if (connector != null) {
            operator.layout = layoutOf(connector);
            operator.stateful |= !operator.layout.isEmpty();
            return;
        }
        if (operator.table) {
            String types = typeNames(ACCUMULATOR_TYPES.ofAny(function));
            operator.layout = types.isEmpty() ? "" : Digest.of(types);
        } else {
            readDeclared(code, operator);
            operator.layout = serializers(operator);
            List<Object> parts = Fields.all(code);
            boolean ownCode = parts.stream().anyMatch(GraphReader::isUsersFunction);
            operator.words = ownCode ? Words.of(code, parts) : Set.of();
        }
    }

    private static void readInputs(Operator source) {
        if (source.connector != null) {
            source.namedInputs = Connectors.ask(Connectors.SOURCES, known -> known.listInputs(source.connector))
                    .orElse(null);
        }
        if (source.namedInputs != null) {
            source.inputs = new TreeSet<>();
            source.namedInputs.names.forEach(name -> source.inputs.add(Digest.of(name)));
        }
    }

    /** A digest of the versions in which a connector writes its state; empty if that is not known. */
    private static String layoutOf(Object connector) {
        if (isUsers(connector.getClass())) {
            return ""; // a check calls none of its methods
        }
        Map<String, Integer> versions = new TreeMap<>();
        for (DeclaredMethod getter : SERIALIZERS) {
            if (getter.isOfferedBy(connector)) {
                try {
                    versions.put(
                            getter.name,
                            getter.<SimpleVersionedSerializer<?>>call(connector).getVersion());
                } catch (RuntimeException | LinkageError e) {
                    return "";
                }
            }
        }
        return versions.isEmpty() ? "" : Digest.of(versions);
    }

    /** Sinks of files and lakes commit in operators of their own. */
    private boolean isPartOfSink(StreamNode node, Object code) {
        return graph.getSinkIDs().contains(node.getId())
                || description(node).matches("(?s)(\\[\\d+]:)?Sink\\(table=.*")
                || Connectors.isPartOfTable(code);
    }

    /** The operator, or its factory if only that exists yet. */
    private static Object code(StreamNode node) {
        Object factory = node.getOperatorFactory();
        return factory instanceof SimpleOperatorFactory ? ((SimpleOperatorFactory<?>) factory).getOperator() : factory;
    }

    /** The first word of a planned operator's description, such as GroupAggregate. */
    private static String kindOf(StreamNode node) {
        return description(node).replaceFirst("(?s)^(?:\\[\\d+]:)?(\\w*).*", "$1");
    }

    /** Without the package: Flink 2 has moved classes. */
    private static String className(Object code) {
        return code.getClass().getName().replaceFirst("\\$\\$Lambda.*", "").replaceFirst(".*\\.", "");
    }

    private static boolean isUsersFunction(Object part) {
        Class<?> type = part.getClass();
        if (type.getName().startsWith("org.apache.flink.")) {
            return type.getSimpleName().matches(".*Python\\w*Function");
        }
        // The Table API's functions are none of the DataStream API, and its classes need not be there.
        for (Class<?> base = type; base != null; base = base.getSuperclass()) {
            if (base.getSimpleName().matches("UserDefinedFunction|AbstractStreamOperator(V2)?")) {
                return true;
            }
        }
        return part instanceof org.apache.flink.api.common.functions.Function && isUsers(type);
    }

    /** Windows and reduce() declare their state when the graph is built. */
    private static void readDeclared(Object code, Operator operator) {
        Object contents = WINDOW_STATE.ofAny(code);
        contents = contents != null ? contents : EVICTING_WINDOW_STATE.ofAny(code);
        if (contents instanceof StateDescriptor && ((StateDescriptor<?, ?>) contents).isSerializerInitialized()) {
            StateDescriptor<?, ?> descriptor = (StateDescriptor<?, ?>) contents;
            operator.declared = Map.of(descriptor.getName(), descriptor.getSerializer());
            operator.work = Digest.of(descriptor.getType(), values(WINDOW_ASSIGNER.get(code)));
        } else if (code.getClass().getSimpleName().equals("StreamGroupedReduceOperator")) {
            operator.declared = Map.of("_op_state", (TypeSerializer<?>) REDUCE_SERIALIZER.get(code));
        }
    }

    /** A digest of the serializers that the graph shows, as a snapshot would describe them. */
    private static String serializers(Operator operator) {
        List<TypeSerializer<?>> all = new ArrayList<>(operator.declared.values());
        if (operator.key != null) {
            all.add(operator.key);
        }
        DataOutputSerializer out = new DataOutputSerializer(256);
        try {
            for (TypeSerializer<?> serializer : all) {
                TypeSerializerSnapshot.writeVersionedSnapshot(out, serializer.snapshotConfiguration());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return all.isEmpty() ? "" : Digest.of(Arrays.toString(out.getCopyOfBuffer()));
    }

    /** The class of an assigner of windows, and its sizes. */
    private static List<Object> values(Object assigner) {
        List<Object> values = new ArrayList<>(List.of(className(assigner)));
        values.addAll(Fields.primitivesOf(assigner));
        return values;
    }

    private static String typeNames(Object types) {
        return types instanceof Object[] ? Arrays.toString((Object[]) types) : "";
    }

    private void readLineage(StreamNode node, Operator operator) {
        Set<String> inputs = new TreeSet<>();
        List<String> numbered = new ArrayList<>();
        for (StreamEdge edge : node.getInEdges()) {
            Operator input = operator(graph.getSourceVertex(edge));
            operator.upstream.add(input);
            operator.upstream.addAll(input.upstream);
            operator.changesRows |= operator.table && input.changesRows;
            inputs.add(outputs.get(input));
            numbered.add(edge.getTypeNumber() + outputs.get(input));
        }
        Collections.sort(numbered);
        if (operator.table) {
            operator.lineage = Digest.of(operator.kind, operator.work, operator.origin, numbered);
        } else {
            // An edit of DataStream operators is the program's own affair, and changes no lineage.
            inputs.remove(STREAM);
            operator.lineage = inputs.isEmpty() ? STREAM : String.join("+", inputs);
        }
    }
}
