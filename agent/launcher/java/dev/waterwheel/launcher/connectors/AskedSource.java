package dev.waterwheel.launcher.connectors;

import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.state.OperatorStateHandle;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.slf4j.LoggerFactory;

/** A source whose system can be asked whether it still has a saved position. It holds no object of the job's classes. */
public abstract class AskedSource {
    /** For one answer of the system. */
    public static final Duration PATIENCE = Duration.ofSeconds(15);

    private static final int MOST_BYTES = 16 << 20;

    /** What the agent is told. Threads that ask add to it. */
    private final Map<String, Object> facts = new TreeMap<>();

    private final Set<Unknown> unknown = EnumSet.noneOf(Unknown.class);

    /** The restore whose question got no answer; null: none. */
    private volatile Restore unanswered;

    /** The position of that restore; null: it cannot be read. */
    private volatile Object askedPosition;

    /** Whether the job has left that position. A system that lacks it now may still have had it then. */
    private volatile boolean isLate;

    private final CountDownLatch stopIsNear = new CountDownLatch(1);

    /** Null: it keeps none. */
    protected WatchedPast past;

    /** Whether it has yet to note something that a snapshot needs, so that a stop should wait for {@link #noteBeforeStop}. */
    public boolean owesNote() {
        return false;
    }

    /** Takes the number of the newest checkpoint. */
    public void noteBeforeStop(long checkpoint, ClassLoader classes) {}

    /** Waits, unless the job is about to stop. */
    protected final void pause(Duration time) throws InterruptedException {
        stopIsNear.await(time.toMillis(), TimeUnit.MILLISECONDS);
    }

    final void hurry() {
        stopIsNear.countDown();
    }

    final void remember(WatchedPast own) {
        past = own;
        tellPast();
    }

    protected final void tellPast() {
        tell("past", past.describe());
    }

    /** Whether the job's start changes the answer, so that the start has to wait for it. */
    public boolean isAskedFirst() {
        return false;
    }

    /** Whether it can find something new in a {@link #look}, so that the agent has to keep asking. */
    public boolean isWatched() {
        return false;
    }

    /** Whether it has not come to its steady work yet, so that it gets a {@link #look} every few seconds. */
    public boolean isStarting() {
        return false;
    }

    /** Looks at the system while the job runs. Takes the source's state in the newest checkpoint, and that checkpoint's number. */
    public void look(OperatorState newest, long checkpoint) throws Exception {}

    /** Takes the job, and the source's node in it, before the start. */
    public void noteGraph(StreamGraph graph, StreamNode node) {}

    /** Says that the agent is about to get all that was told so far. */
    public void noteReport() {}

    /** Changes nothing in the system. */
    public abstract void ask(Restore restore, ClassLoader classes) throws Exception;

    /** Equal for two states from which the source reads the same. Null for a state without a position, and for none. */
    public abstract Object positionIn(OperatorState state) throws IOException;

    /** Asks about a restore, for the first time or again. Takes the newest state of the source. */
    final void tryAsking(Restore restore, OperatorState newest, ClassLoader classes) {
        Unknown failure = null;
        try {
            boolean hasReadOn =
                    unanswered != null && askedPosition != null && !askedPosition.equals(positionIn(newest));
            isLate = hasReadOn && restore == unanswered;
            if (hasReadOn && !isLate) { // the open question ends here
                tellSuspicion("LateAnswer", "", askedPosition, 0);
            }
            askedPosition = positionIn(restore.saved);
            ask(restore, classes);
        } catch (Exception | LinkageError e) {
            logSilence(e);
            failure = Unknown.after(e);
        }
        unanswered = failure == null ? null : restore;
        for (Unknown cause : EnumSet.range(Unknown.NO_ANSWER, Unknown.NO_POSITION)) {
            tellUnknown(cause, cause == failure);
        }
    }

    final Restore unanswered() {
        return unanswered;
    }

    /** Logs only the class of the failure: a message can repeat a part of the login. */
    public final void logSilence(Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        LoggerFactory.getLogger(AskedSource.class)
                .info("A question about {} got no answer: {}", facts().get("operator"), cause.getClass());
    }

    public final synchronized void tellUnknown(Unknown cause, boolean holds) {
        if (holds) {
            unknown.add(cause);
        } else {
            unknown.remove(cause);
        }
        tell("unknown", unknown.isEmpty() ? "" : unknown.iterator().next().cause);
    }

    /** Tells that the system lacks the position of the restore. */
    public final void tellLostPosition(String cause, String origin, Object position, long count, long further) {
        if (isLate) {
            tellSuspicion("LateAnswer", origin, position, 0);
        } else {
            tellGap(cause, origin, position, count, further);
        }
    }

    /** Tells a sign of a gap that also has a harmless explanation. */
    public final void tellSuspicion(String cause, String origin, Object position, long count) {
        tell(
                "gap",
                Map.of(
                        "cause",
                        cause,
                        "origin",
                        origin,
                        "position",
                        Digest.of(position),
                        "count",
                        count,
                        "suspected",
                        true));
    }

    public final synchronized void tell(String fact, Object value) {
        facts.put(fact, value);
    }

    /** The position tells one gap from another: each restore from it finds the same gap again. */
    public final void tellGap(String cause, String origin, Object position, long count, long further) {
        tell(
                "gap",
                Map.of(
                        "cause", cause,
                        "origin", origin,
                        "position", Digest.of(position),
                        "count", count,
                        "further", further));
    }

    protected final synchronized Map<String, Object> facts() {
        return new TreeMap<>(facts);
    }

    /** The elements of a list state of arrays of bytes. */
    public static List<ByteBuffer> elements(OperatorState operator, String state) throws IOException {
        List<ByteBuffer> all = new ArrayList<>();
        for (OperatorSubtaskState task : operator == null ? List.<OperatorSubtaskState>of() : operator.getStates()) {
            for (OperatorStateHandle handle : task.getManagedOperatorState()) {
                OperatorStateHandle.StateMetaInfo list =
                        handle.getStateNameToPartitionOffsets().get(state);
                if (list == null || list.getOffsets().length == 0) {
                    continue;
                }
                try (InputStream in = handle.openInputStream()) {
                    byte[] bytes = in.readNBytes((int) Math.min(handle.getStateSize(), MOST_BYTES));
                    for (long start : list.getOffsets()) {
                        all.add(element(bytes, (int) start));
                    }
                }
            }
        }
        return all;
    }

    /** Fails if the state is compressed. */
    private static ByteBuffer element(byte[] bytes, int start) {
        int length = ByteBuffer.wrap(bytes).getInt(start);
        return ByteBuffer.wrap(bytes, start + Integer.BYTES, length).slice();
    }
}
