package dev.waterwheel.launcher.state;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.state.IncrementalKeyedStateHandle;
import org.apache.flink.runtime.state.KeyGroupsStateHandle;
import org.apache.flink.runtime.state.KeyedStateHandle;
import org.apache.flink.runtime.state.OperatorStateHandle;
import org.apache.flink.runtime.state.StreamStateHandle;

/**
 * The names of an operator's states, without the program's classes. {@link StateHeaders} needs those to get past a serializer,
 * so this class looks for the bytes that follow each name of keyed state.
 */
public final class StateNames {
    private static final int MOST_SUBTASKS = 4;
    private static final int MOST_BYTES = 1 << 20;
    private static final int LONGEST = 255;

    /** The kind of state, the number of its options, and the option that each has. */
    private static final Pattern AFTER_NAME = Pattern.compile("(?s)\\x00{3}.\\x00{3}.\\x00\\x10KEYED_STATE_TYPE");

    private StateNames() {}

    public static Set<String> of(OperatorState state) throws IOException {
        Set<String> names = new TreeSet<>();
        List<OperatorSubtaskState> subtasks = state.getStates().stream()
                .filter(OperatorSubtaskState::hasState)
                .limit(MOST_SUBTASKS)
                .collect(Collectors.toList());
        for (OperatorSubtaskState subtask : subtasks) {
            for (OperatorStateHandle handle : subtask.getManagedOperatorState()) {
                names.addAll(handle.getStateNameToPartitionOffsets().keySet());
            }
            for (KeyedStateHandle handle : subtask.getManagedKeyedState()) {
                if (handle instanceof KeyGroupsStateHandle) {
                    addKeyed((KeyGroupsStateHandle) handle, names);
                } else if (handle instanceof IncrementalKeyedStateHandle) {
                    addKeyed(((IncrementalKeyedStateHandle) handle).getMetaDataStateHandle(), names);
                }
            }
        }
        return names;
    }

    private static void addKeyed(StreamStateHandle file, Set<String> names) throws IOException {
        byte[] bytes;
        try (InputStream in = file.openInputStream()) {
            bytes = in.readNBytes((int) Math.min(file.getStateSize(), MOST_BYTES));
        }
        Matcher after = AFTER_NAME.matcher(new String(bytes, StandardCharsets.ISO_8859_1));
        while (after.find()) {
            int end = after.start();
            for (int length = 1; length <= LONGEST && length + 2 <= end; length++) {
                if (bytes[end - length - 2] == 0 && Byte.toUnsignedInt(bytes[end - length - 1]) == length) {
                    names.add(new String(bytes, end - length, length, StandardCharsets.UTF_8));
                    break;
                }
            }
        }
    }
}
