package dev.waterwheel.launcher;

import static dev.waterwheel.internals.FlinkMembers.TRIGGER_CHECKPOINT;

import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.fence.Fence;
import dev.waterwheel.launcher.files.JobCheckpoints;
import dev.waterwheel.launcher.session.FencedSession;
import dev.waterwheel.launcher.tool.Answer;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.apache.flink.api.common.JobID;
import org.apache.flink.runtime.dispatcher.DispatcherGateway;

/**
 * Answers with the checkpoint that the next run is to fetch. Takes the job's id, and "newest", "take" or "hold". With "hold", the
 * job takes one and then waits a few seconds for its cancel. The path is empty while there is none yet.
 */
public final class LastCheckpoint {
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private LastCheckpoint() {}

    public static void main(String[] args) throws Exception {
        JobID job = JobID.fromHexString(args[0]);
        JobCheckpoints checkpoints = JobCheckpoints.of(job);
        Fence fence = Fence.of(job);
        if (checkpoints == null || fence == null) {
            Answer.give(Map.of("obstacle", "OlderRun"));
            return;
        }
        DispatcherGateway dispatcher = FencedSession.dispatcher();
        boolean takes = !args[1].equals("newest");
        String path = takes
                ? checkpoints.take(
                        args[1].equals("hold"), () -> Cluster.ask(dispatcher, TRIGGER_CHECKPOINT, job), PATIENCE)
                : checkpoints.release();
        Answer.give(Map.of(
                "path",
                Objects.toString(path, ""),
                "failed",
                takes && "".equals(path),
                "commits",
                fence.setup.commits,
                "pooled",
                fence.setup.pooled));
    }
}
