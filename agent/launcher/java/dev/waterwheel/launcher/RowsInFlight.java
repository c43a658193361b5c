package dev.waterwheel.launcher;

import dev.waterwheel.launcher.state.DamagedSnapshot;
import dev.waterwheel.launcher.tool.Answer;
import java.io.FileNotFoundException;
import java.util.Map;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;

/** Answers with the bytes of the rows that an unaligned checkpoint caught between two tasks. Takes the checkpoint's path. */
public final class RowsInFlight {
    private RowsInFlight() {}

    public static void main(String[] args) throws Exception {
        long bytes;
        try {
            bytes = bytesIn(State.readExactly(args[0], Thread.currentThread().getContextClassLoader()));
        } catch (FileNotFoundException | DamagedSnapshot e) {
            bytes = 0; // the restore fails too, and its error has the right advice
        }
        Answer.give(Map.of("bytes", bytes));
    }

    private static long bytesIn(CheckpointMetadata checkpoint) {
        long bytes = 0;
        for (OperatorState operator : checkpoint.getOperatorStates()) {
            for (OperatorSubtaskState subtask : operator.getStates()) {
                bytes += subtask.getInputChannelState().getStateSize();
                bytes += subtask.getResultSubpartitionState().getStateSize();
            }
        }
        return bytes;
    }
}
