package dev.waterwheel.launcher;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    private static final String FILE_SINK = "org.apache.flink.connector.file.sink.FileSink";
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
            Object policy = isPartOfTable(node) ? Fields.get(builderOf(node), "rollingPolicy") : null;
            Object rollover = classOf(policy).equals(TABLE_POLICY) ? Fields.get(policy, "rollingTimeInterval") : null;
            if (rollover instanceof Long
                    && (Long) rollover <= graph.getCheckpointConfig().getCheckpointInterval()) {
                Fields.set(policy, "rollOnCheckpoint", true);
            }
        }
    }

    static boolean isFileSink(Object sink) {
        return classOf(sink).equals(FILE_SINK)
                || sink.getClass().getSimpleName().equals("StreamingFileSink");
    }

    static List<String> limitsOf(Object sink) {
        Object builder = Fields.get(sink, "bucketsBuilder");
        List<String> limits = limitsOfRolling(builder);
        if (!classOf(sink).equals(FILE_SINK) || Fields.get(builder, "compactStrategy") != null) {
            limits.add(Sinks.UNKNOWN);
        }
        return limits;
    }

    /** Whether a node is an operator of the connector "filesystem". */
    static boolean isPartOfTable(StreamNode node) {
        return classOf(Sinks.codeOf(node)).startsWith(TABLE + "stream.");
    }

    /** The operator that opens the files of the table with a last operator; null: another connector writes them. */
    static StreamNode writerOfTable(StreamGraph graph, StreamNode last) {
        StreamNode node = last;
        while (isPartOfTable(node) && builderOf(node) == null) {
            node = Sinks.inputsOf(graph, node).get(0);
        }
        return isPartOfTable(node) ? node : null;
    }

    /** The operators do not know the table's name, so this is that of its directory. */
    static String nameOfTable(StreamNode writer) {
        Object path = Fields.get(builderOf(writer), "basePath");
        return path instanceof Path ? "files in " + ((Path) path).getName() : writer.getOperatorName();
    }

    static String directoryOfTable(StreamNode writer) {
        return String.valueOf(Fields.get(builderOf(writer), "basePath"));
    }

    static List<String> limitsOfTable(StreamGraph graph, StreamNode writer, StreamNode last) {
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
        return Fields.get(Sinks.codeOf(writer), "bucketsBuilder");
    }

    private static List<String> limitsOfRolling(Object builder) {
        Object policy = Fields.get(builder, "rollingPolicy");
        List<String> limits = new ArrayList<>();
        if (classOf(policy).equals(TABLE_POLICY)) {
            if (!Boolean.TRUE.equals(Fields.get(policy, "rollOnCheckpoint"))) {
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
                && Arrays.stream(policy.getClass().getMethods())
                        .filter(method -> method.getName().equals("shouldRollOnCheckpoint"))
                        .allMatch(method -> method.getDeclaringClass() == CheckpointRollingPolicy.class);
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
                && Fields.get(source, "numberOfRows") == null
                && Fields.find(source, part -> classOf(part).startsWith(DATAGEN + "SequenceGenerator"))
                        .isEmpty();
    }

    private static String classOf(Object object) {
        return object == null ? "" : object.getClass().getName();
    }
}
