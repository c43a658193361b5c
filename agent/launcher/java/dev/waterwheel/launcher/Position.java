package dev.waterwheel.launcher;

import dev.waterwheel.launcher.tool.Answer;
import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.zip.CRC32;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.state.OperatorStateHandle;
import org.apache.flink.runtime.state.StreamStateHandle;

/**
 * Answers with a digest of what the sources of a job have saved in a checkpoint, so it needs to know no connector. Takes the
 * checkpoint, followed by the ids of the source operators.
 */
public final class Position {
    /** The states in which operators hold splits, also if they are not the first of their task. */
    private static final Set<String> SPLITS = Set.of("SourceReaderState", "splits");

    private static final int MOST_BYTES = 16 << 20;

    private final Map<String, Long> sums = new TreeMap<>();
    private int bytesLeft = MOST_BYTES;
    private boolean complete = true;

    private Position() {}

    public static void main(String[] args) throws Exception {
        Collection<OperatorState> operators =
                State.read(args[0], Position.class.getClassLoader()).getOperatorStates();
        Answer.give(answer(operators, List.of(args).subList(1, args.length)));
    }

    /** It is complete if each source has saved something, and all of that was read. */
    static Map<String, Object> answer(Collection<OperatorState> operators, List<String> sources) throws IOException {
        Position position = new Position();
        for (OperatorState operator : operators) {
            String id = operator.getOperatorID().toHexString();
            position.addOperator(id, operator, sources.contains(id));
        }
        String digest = position.sums.isEmpty() ? "" : Digest.of(position.sums);
        return Map.of(
                "digest",
                digest,
                "complete",
                position.complete && position.sums.keySet().containsAll(sources));
    }

    /** A coordinator also notes input that nobody has read yet. So it counts only while no reader has a split. */
    private void addOperator(String id, OperatorState operator, boolean isSource) throws IOException {
        for (OperatorSubtaskState subtask : operator.getStates()) {
            for (OperatorStateHandle handle : subtask.getManagedOperatorState()) {
                addElements(id, handle, name -> isSource || SPLITS.contains(name));
            }
        }
        if (!isSource || sums.containsKey(id)) {
            return;
        }
        if (operator.isFullyFinished()) {
            sums.put(id, 0L);
        } else if (operator.getCoordinatorState() != null) {
            byte[] bytes = read(operator.getCoordinatorState());
            sums.put(id, checksum(bytes, 0, bytes.length));
        }
    }

    /** A sum, since a restart may give the same splits to other subtasks, or in another order. */
    private void addElements(String id, OperatorStateHandle handle, Predicate<String> counts) throws IOException {
        TreeSet<Long> starts = new TreeSet<>();
        Set<Long> counted = new TreeSet<>();
        handle.getStateNameToPartitionOffsets()
                .forEach((name, state) -> Arrays.stream(state.getOffsets()).forEach(start -> {
                    starts.add(start);
                    if (counts.test(name)) {
                        counted.add(start);
                    }
                }));
        if (counted.isEmpty()) {
            return;
        }
        byte[] bytes = read(handle);
        starts.add(Long.MAX_VALUE);
        for (long start : counted) {
            sums.merge(id, checksum(bytes, start, starts.higher(start)), Long::sum);
        }
    }

    private byte[] read(StreamStateHandle handle) throws IOException {
        int size = (int) Math.min(handle.getStateSize(), bytesLeft);
        complete &= size == handle.getStateSize();
        bytesLeft -= size;
        if (size == 0) {
            return new byte[0];
        }
        try (InputStream in = handle.openInputStream()) {
            return in.readNBytes(size);
        }
    }

    /** Squared, since in a plain sum the changes of two splits can cancel each other. */
    private static long checksum(byte[] bytes, long from, long to) {
        int start = (int) Math.min(from, bytes.length);
        CRC32 crc = new CRC32();
        crc.update(bytes, start, (int) Math.min(to, bytes.length) - start);
        return crc.getValue() * crc.getValue() + 1;
    }
}
