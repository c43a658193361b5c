package dev.waterwheel.launcher.cluster;

import static dev.waterwheel.internals.FlinkMembers.SET_JOB_ID;

import org.apache.flink.api.common.JobID;
import org.apache.flink.api.dag.Pipeline;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.PipelineOptionsInternal;

/** Tells the run's own job from the later jobs of its program. */
public final class JobIds {
    /** Is set in the configuration of each job that follows the run's own. */
    public static final String LATER = "waterwheel.later-job";

    private JobIds() {}

    /** The id that the agent gave the run's job. */
    public static JobID idOf(Configuration config) {
        return config.getOptional(PipelineOptionsInternal.PIPELINE_FIXED_JOB_ID)
                .map(JobID::fromHexString)
                .orElseGet(JobID::new);
    }

    /** Whether the job with this configuration follows the run's own. Its empty start says nothing of the run's state. */
    public static boolean isLater(Configuration job) {
        return job.containsKey(LATER);
    }

    /** Since Flink 2 the graph has an id of its own, which comes before the configured one. */
    public static void name(Pipeline pipeline, JobID id) {
        if (SET_JOB_ID.isExpectedIn(pipeline)) {
            SET_JOB_ID.call(pipeline, id);
        }
    }
}
