package dev.waterwheel.launcher.connectors;

import java.io.InterruptedIOException;
import java.io.Serializable;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.apache.flink.configuration.ConfigurationUtils;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.checkpoint.ListCheckpointed;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;

/**
 * Decides whether a failure proves that one record is its cause. A source calls each operator of its chain with a record, but much
 * else can fail within that call: a batch of earlier rows, a timer that a watermark fires, or a checkpoint while an operator waits.
 * So each operator between the source and the failure must be known to work on just the row that it was given.
 */
public final class RecordSteps implements Serializable {
    private static final long serialVersionUID = 1;

    /** The runner of SQL gives the lines of the statements that each generated class belongs to, below this key. */
    private static final String LINES_OF_CODE = "waterwheel.lines-of-code.";

    private static final Pattern OF_SQL = Pattern.compile("StreamExec(Calc|Correlate|Expand)\\$\\d+"
            + "|org\\.apache\\.flink\\.table\\.runtime\\.operators\\.[a-z.]+\\.(ConstraintEnforcer|RowKindSetter"
            + "|StreamRecordTimestampInserter|WatermarkAssignerOperator|(Proc|Row)TimeMiniBatchAss\\w+Operator)");

    /** These call a function of the program, which must itself hold no rows. */
    private static final Pattern OF_PROGRAMS = Pattern.compile("org\\.apache\\.flink\\.streaming\\.[a-z.]+\\."
            + "(StreamMap|StreamFlatMap|StreamFilter|ProcessOperator|TimestampsAndWatermarksOperator)");

    private static final Pattern TAKES_A_ROW = Pattern.compile("processElement[12]?");
    private static final Pattern TAKES_AN_EVENT = Pattern.compile("(emit|process)Watermark.*|yield|tryYield");

    /** Another system has failed, or the task is being canceled. */
    private static final List<Class<?>> OF_SURROUNDINGS = List.of(
            SocketException.class,
            UnknownHostException.class,
            SSLException.class,
            SQLException.class,
            TimeoutException.class,
            InterruptedIOException.class,
            InterruptedException.class,
            VirtualMachineError.class,
            LinkageError.class);

    /** What has failed for the record. */
    public enum Proof {
        FORMAT,
        STEP,
        SINK;

        /** As the agent reads it. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The classes of the program's functions, with their superclasses, that hold no rows. */
    private final Set<String> plainFunctions = new HashSet<>();

    /** A function that holds rows has to save them in checkpoints. */
    private final Set<String> holdingFunctions = new HashSet<>();

    private final Map<String, String> linesOfCode;

    @SuppressWarnings("deprecation") // programs still use ListCheckpointed
    public RecordSteps(StreamGraph graph) {
        linesOfCode = ConfigurationUtils.getPrefixedKeyValuePairs(LINES_OF_CODE, graph.getJobConfiguration());
        for (StreamNode node : graph.getStreamNodes()) {
            Object code = Sinks.codeOf(node);
            if (code instanceof org.apache.flink.api.common.functions.Function) {
                boolean holdsRows = code instanceof CheckpointedFunction || code instanceof ListCheckpointed;
                addOwnClasses(code, holdsRows ? holdingFunctions : plainFunctions);
            }
        }
    }

    /** Flink's own functions are left out, so a lookup in another table proves nothing. */
    private static void addOwnClasses(Object function, Set<String> names) {
        for (Class<?> type = function.getClass(); type != Object.class; type = type.getSuperclass()) {
            if (!type.getName().startsWith("org.apache.flink.")) {
                names.add(type.getName());
            }
        }
    }

    /** Whether an operator of SQL with this class works on just one row, and has no state. */
    public static boolean isStepOfSql(String className) {
        return OF_SQL.matcher(className).matches();
    }

    /** Takes the class whose method has handed the record to its format, and has caught the failure. Empty: nothing is proven. */
    public Optional<Proof> prove(Throwable failure, Class<?> reader) {
        if (isOfSurroundings(failure)) {
            return Optional.empty();
        }
        Proof deepest = Proof.FORMAT;
        for (Throwable cause : listCauses(failure)) {
            Optional<Proof> proof = listCalls(cause, reader).flatMap(this::judgeCalls);
            if (proof.isEmpty()) {
                return proof;
            }
            deepest = proof.get().compareTo(deepest) > 0 ? proof.get() : deepest;
        }
        return Optional.of(deepest);
    }

    /** Whether the same record could pass at another time. */
    public static boolean isOfSurroundings(Throwable failure) {
        for (Throwable cause : listCauses(failure)) {
            boolean asksRegistry = Stream.of(cause.getStackTrace())
                    .anyMatch(call -> call.getClassName().contains(".schemaregistry.client."));
            if (asksRegistry || OF_SURROUNDINGS.stream().anyMatch(type -> type.isInstance(cause))) {
                return true;
            }
        }
        return false;
    }

    /** The calls from the reader to the failure, in that order. Empty: it was thrown in another thread, or has no stack. */
    private static Optional<List<StackTraceElement>> listCalls(Throwable cause, Class<?> reader) {
        List<StackTraceElement> calls = new ArrayList<>();
        for (StackTraceElement call : cause.getStackTrace()) {
            if (call.getClassName().equals(reader.getName())) {
                Collections.reverse(calls);
                return Optional.of(calls);
            }
            calls.add(call);
        }
        return Optional.empty();
    }

    private Optional<Proof> judgeCalls(List<StackTraceElement> calls) {
        Proof proof = Proof.FORMAT;
        for (int i = 0; i < calls.size(); i++) {
            String type = calls.get(i).getClassName();
            String method = calls.get(i).getMethodName();
            if (TAKES_AN_EVENT.matcher(method).matches() || holdingFunctions.contains(type)) {
                return Optional.empty();
            }
            if (TAKES_A_ROW.matcher(method).matches() && !worksOnOneRow(type)) {
                List<StackTraceElement> inOperator = calls.subList(i, calls.size());
                boolean isProven = Connectors.SINKS.stream().anyMatch(sink -> sink.provesRow(inOperator));
                return isProven ? Optional.of(Proof.SINK) : Optional.empty();
            }
            if (type.startsWith("org.apache.flink.streaming.runtime.")
                    || type.startsWith("org.apache.flink.streaming.api.operators.")) {
                proof = Proof.STEP;
            }
        }
        return Optional.of(proof);
    }

    private boolean worksOnOneRow(String type) {
        return isStepOfSql(type) || OF_PROGRAMS.matcher(type).matches() || plainFunctions.contains(type);
    }

    /** The lines of the statements of the innermost generated code that has failed, with commas between them; empty: none. */
    public String findLines(Throwable failure) {
        String lines = "";
        for (Throwable cause : listCauses(failure)) {
            lines = Stream.of(cause.getStackTrace())
                    .map(call -> linesOfCode.get(call.getClassName()))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(lines);
        }
        return lines;
    }

    /** The failure and its causes, the innermost last. */
    public static List<Throwable> listCauses(Throwable failure) {
        List<Throwable> causes = new ArrayList<>();
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Throwable cause = failure; cause != null && seen.add(cause); cause = cause.getCause()) {
            causes.add(cause);
        }
        return causes;
    }
}
