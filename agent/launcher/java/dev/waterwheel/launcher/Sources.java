package dev.waterwheel.launcher;

import dev.waterwheel.launcher.connectors.SourceWatch;
import dev.waterwheel.launcher.tool.Answer;
import org.apache.flink.api.common.JobID;

/** Answers with what is known of a job's sources, and takes its id. With the further argument "ends", it answers with their ends. */
public final class Sources {
    private Sources() {}

    public static void main(String[] args) throws Exception {
        Answer.give(SourceWatch.report(JobID.fromHexString(args[0]), args.length > 1));
    }
}
