package dev.waterwheel.launcher;

import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.cluster.ProgramFit;
import dev.waterwheel.launcher.fence.Fence;
import dev.waterwheel.launcher.tool.Answer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.flink.api.common.JobID;

/**
 * Answers whether a job has a fence, what that cannot prevent, whether it has stopped the job, and which features are off on this
 * Flink. Takes the job's id.
 */
public final class FenceState {
    private FenceState() {}

    public static void main(String[] args) throws Exception {
        JobID job = JobID.fromHexString(args[0]);
        List<String> featuresOff = ProgramFit.featuresOff(job);
        Map<String, Object> answer = new HashMap<>(describe(Fence.of(job)));
        answer.put("featuresOff", featuresOff);
        Answer.give(answer);
    }

    private static Map<String, Object> describe(Fence fence) {
        if (fence == null) {
            return Map.of("limits", List.of(Cluster.unfenced != null ? Cluster.unfenced : "FlinkBuild"));
        }
        boolean on = fence.nextNumber != null; // Flink has asked for the job's counter
        List<String> limits = new ArrayList<>(fence.setup.unfit);
        if (!on && limits.isEmpty()) {
            limits.add("NoCheckpoints");
        }
        limits.addAll(fence.setup.limits);
        return Map.ofEntries(
                Map.entry("on", on),
                Map.entry("files", fence.setup.files),
                Map.entry("layout", fence.setup.layout),
                Map.entry("speed", fence.setup.speed),
                Map.entry("reprocessing", fence.setup.reprocessing),
                Map.entry("limits", limits),
                Map.entry("repeating", fence.setup.repeating),
                Map.entry("sinks", fence.setup.sinks),
                Map.entry("outputs", fence.setup.outputs),
                Map.entry("takenOver", fence.takenOver),
                Map.entry("savedAs", Objects.toString(fence.savedAs, "")),
                Map.entry("gates", fence.gateNanos.getCount()),
                Map.entry("gateNanos", fence.gateNanos.getSum()));
    }
}
