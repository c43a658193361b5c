package dev.waterwheel.launcher;

import java.io.DataInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Map;
import org.apache.flink.runtime.checkpoint.Checkpoints;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.runtime.state.StreamStateHandle;
import org.apache.flink.runtime.state.filesystem.AbstractFsCheckpointStorageAccess;

/** Answers with the bytes of the rows that an unaligned checkpoint caught between two tasks. Takes the checkpoint's path. */
public final class RowsInFlight {
    private RowsInFlight() {}

    public static void main(String[] args) throws Exception {
        long bytes;
        try {
            bytes = bytesIn(read(args[0]));
        } catch (FileNotFoundException e) {
            bytes = 0; // the restore fails too, and its error has the right advice
        }
        Answer.give(Map.of("bytes", bytes));
    }

    private static CheckpointMetadata read(String path) throws IOException {
        StreamStateHandle metadata =
                AbstractFsCheckpointStorageAccess.resolveCheckpointPointer(path).getMetadataHandle();
        try (DataInputStream in = new DataInputStream(metadata.openInputStream())) {
            return Checkpoints.loadCheckpointMetadata(in, Thread.currentThread().getContextClassLoader(), path);
        }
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
