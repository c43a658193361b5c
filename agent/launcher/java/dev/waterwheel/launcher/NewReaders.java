package dev.waterwheel.launcher;

import dev.waterwheel.launcher.connectors.JobInput;
import dev.waterwheel.launcher.connectors.Seek;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.graph.StreamGraph;

/** Tells the SQL runner what the sources of a replay will leave out. The start finds that in the same way. */
public final class NewReaders {
    private NewReaders() {}

    /** Takes a snapshot, or the checkpoints of a run. The answer is JSON, see {@link JobInput#describeForReplay}. */
    public static String describe(StreamGraph graph, Configuration config, String snapshot) throws IOException {
        Seek seek = new Seek(config);
        JobInput input = new JobInput(graph, snapshot, Thread.currentThread().getContextClassLoader());
        input.inherit(seek.newest, Map.of());
        seek.skip(input);
        return Answer.JSON.writeValueAsString(input.describeForReplay());
    }
}
