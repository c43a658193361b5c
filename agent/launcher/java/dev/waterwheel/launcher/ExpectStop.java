package dev.waterwheel.launcher;

import dev.waterwheel.launcher.connectors.SourceWatch;
import dev.waterwheel.launcher.fence.Fence;
import dev.waterwheel.launcher.tool.Answer;
import java.util.Map;
import org.apache.flink.api.common.JobID;

/** Tells a job's sources and its fence that the agent is about to stop the job with a savepoint. Takes the job's id. */
public final class ExpectStop {
    private ExpectStop() {}

    public static void main(String[] args) throws Exception {
        SourceWatch.beforeStop(JobID.fromHexString(args[0]));
        Fence.expectStop(JobID.fromHexString(args[0]), true);
        Answer.give(Map.of());
    }
}
