package dev.waterwheel.launcher.connectors.files;

import static dev.waterwheel.internals.ConnectorMembers.BASE_PATH;
import static dev.waterwheel.internals.ConnectorMembers.BUCKETS_BUILDER;
import static dev.waterwheel.internals.ConnectorMembers.COMPACT_STRATEGY;
import static dev.waterwheel.internals.ConnectorMembers.NUMBER_OF_ROWS;
import static dev.waterwheel.internals.ConnectorMembers.ROLLING_POLICY;
import static dev.waterwheel.internals.ConnectorMembers.ROLLOVER_INTERVAL;
import static dev.waterwheel.internals.ConnectorMembers.ROLLS_ON_CHECKPOINT;
import static dev.waterwheel.internals.ConnectorMembers.SHOULD_ROLL_ON_CHECKPOINT;

import dev.waterwheel.internals.Fields;
import dev.waterwheel.internals.Misfit;
import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.Sinks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.api.connector.source.Boundedness;
import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.functions.sink.filesystem.rollingpolicies.CheckpointRollingPolicy;
import org.apache.flink.streaming.api.functions.sink.filesystem.rollingpolicies.DefaultRollingPolicy;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.api.operators.SourceOperatorFactory;

/**
 * The limits of Flink's file sinks in a failover. The fence stops commits, but not the writes of an old task. So a sink is exact
 * only if no snapshot holds an open file, which the next term would continue. Classes are named as text: a program can bring its
 * own copy of the connector.
 */
final class FileSinks {
    /** As flink.Limit. */
    private static final String OPEN_FILE = "OpenFile";

    private static final String END_OF_INPUT = "CommitsAtEnd";

    static final String FILE_SINK = "org.apache.flink.connector.file.sink.FileSink";
    private static final String TABLE = "org.apache.flink.connector.file.table.";
    private static final String TABLE_POLICY = TABLE + "FileSystemTableSink$TableRollingPolicy";
    private static final String PARTITION_COMMITTER = TABLE + "stream.PartitionCommitter";
    private static final String DATAGEN = "org.apache.flink.streaming.api.functions.source.datagen.";

    private FileSinks() {}

    /**
     * Has each table roll at checkpoints whose rollover-interval is no longer than theirs. Flink's only option for that is
     * auto-compaction, whose operators fail when a job with state gains them.
     */
    static void rollTablesAtCheckpoints(StreamGraph graph) {
        for (StreamNode node : graph.getStreamNodes()) {
            try {
                rollAtCheckpoints(node, graph.getCheckpointConfig().getCheckpointInterval());
            } catch (Misfit | LinkageError e) {
                // The table rolls as Flink has it, and is judged by that.
            }
        }
    }

    private static void rollAtCheckpoints(StreamNode node, long interval) {
        Object policy = isPartOfTable(node) ? ROLLING_POLICY.ofAny(builderOf(node)) : null;
        if (classOf(policy).equals(TABLE_POLICY) && ROLLOVER_INTERVAL.<Long>get(policy) <= interval) {
            ROLLS_ON_CHECKPOINT.set(policy, true);
        }
    }

    /** Empty: the node belongs to another connector. */
    static Optional<List<String>> limitsOf(StreamGraph graph, StreamNode node) {
        if (isPartOfTable(node)) {
            return Optional.of(limitsOfTable(graph, node));
        }
        Object sink = Sinks.sinkOf(node);
        boolean isFileSink = classOf(sink).equals(FILE_SINK);
        if (!isFileSink && !Connectors.isCalled(sink, "StreamingFileSink")) {
            return Optional.empty();
        }
        Object builder = BUCKETS_BUILDER.ofAny(sink);
        List<String> limits = limitsOfRolling(builder);
        if (!isFileSink || COMPACT_STRATEGY.get(builder) != null) {
            limits.add(Sinks.UNKNOWN);
        }
        return Optional.of(limits);
    }

    private static boolean isPartOfTable(StreamNode node) {
        return Connectors.isOf(Sinks.codeOf(node), FilesConnector.TABLE_OPERATORS);
    }

    /** The operator that opens the files of the table with a last operator; null: another connector writes them. */
    private static StreamNode writerOfTable(StreamGraph graph, StreamNode last) {
        StreamNode node = last;
        while (isPartOfTable(node) && builderOf(node) == null) {
            node = Sinks.inputsOf(graph, node).get(0);
        }
        return isPartOfTable(node) ? node : null;
    }

    /** The operators do not know the table's name, so the name is that of its directory. */
    static Sinks.Output outputOfTable(StreamGraph graph, StreamNode last) {
        StreamNode writer = writerOfTable(graph, last);
        if (writer == null) {
            return new Sinks.Output(last, Sinks.nameOf(last), "");
        }
        Object path = BASE_PATH.get(builderOf(writer));
        String name = path instanceof Path ? "files in " + ((Path) path).getName() : writer.getOperatorName();
        return new Sinks.Output(writer, name, String.valueOf(path));
    }

    private static List<String> limitsOfTable(StreamGraph graph, StreamNode last) {
        StreamNode writer = writerOfTable(graph, last);
        if (writer == null) {
            return List.of(Sinks.UNKNOWN);
        }
        List<String> limits = limitsOfRolling(builderOf(writer));
        if (!isEndless(graph, writer, new HashMap<>())) {
            limits.add(END_OF_INPUT);
        }
        if (classOf(Sinks.codeOf(last)).equals(PARTITION_COMMITTER)) {
            limits.add(Sinks.UNKNOWN);
        }
        return limits;
    }

    private static Object builderOf(StreamNode writer) {
        return BUCKETS_BUILDER.ofAny(Sinks.codeOf(writer));
    }

    private static List<String> limitsOfRolling(Object builder) {
        Object policy = ROLLING_POLICY.ofAny(builder);
        List<String> limits = new ArrayList<>();
        if (classOf(policy).equals(TABLE_POLICY)) {
            if (!Boolean.TRUE.equals(ROLLS_ON_CHECKPOINT.get(policy))) {
                limits.add(OPEN_FILE);
            }
        } else if (policy instanceof DefaultRollingPolicy) {
            limits.add(OPEN_FILE);
        } else if (!alwaysRolls(policy)) {
            limits.add(Sinks.UNKNOWN);
        }
        return limits;
    }

    /** A subclass can override the answer of CheckpointRollingPolicy. */
    private static boolean alwaysRolls(Object policy) {
        return policy instanceof CheckpointRollingPolicy
                && SHOULD_ROLL_ON_CHECKPOINT.implementerIn(policy) == CheckpointRollingPolicy.class;
    }

    /** An operator's input ends when all of its sources have ended. */
    private static boolean isEndless(StreamGraph graph, StreamNode node, Map<Integer, Boolean> known) {
        if (!known.containsKey(node.getId())) {
            List<StreamNode> inputs = Sinks.inputsOf(graph, node);
            boolean endless = inputs.isEmpty()
                    ? isEndlessSource(node)
                    : inputs.stream().anyMatch(input -> isEndless(graph, input, known));
            known.put(node.getId(), endless);
        }
        return known.get(node.getId());
    }

    /** A source function does not declare whether it ends. Only that of "datagen" is known. */
    private static boolean isEndlessSource(StreamNode node) {
        Object source = Sinks.codeOf(node);
        if (source instanceof SourceOperatorFactory) {
            return ((SourceOperatorFactory<?>) source).getBoundedness() == Boundedness.CONTINUOUS_UNBOUNDED;
        }
        return classOf(source).equals(DATAGEN + "DataGeneratorSource")
                && NUMBER_OF_ROWS.get(source) == null
                && Fields.find(source, part -> classOf(part).startsWith(DATAGEN + "SequenceGenerator"))
                        .isEmpty();
    }

    private static String classOf(Object object) {
        return object == null ? "" : object.getClass().getName();
    }
}
