package dev.waterwheel.launcher.cluster;

import dev.waterwheel.launcher.tool.Answer;
import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.graph.StreamEdge;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamGraphHasherV2;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.util.StringUtils;
import org.slf4j.LoggerFactory;

/**
 * Which operators a job has and how they are connected, without their parallelism. It is part of the job's graph, so it outlives
 * the JobManager. {@code CheckRescale} compares it.
 */
public final class Outline {
    private static final String KEY = "waterwheel.outline";
    private static final Map<JobID, String> OF_JOBS = new ConcurrentHashMap<>();

    /** See {@link #shapeOf}. */
    public String shape = "";

    /** Of the operators, in the order of {@link #nodesOf}. */
    public List<String> ids = new ArrayList<>();

    /** Gives a job its outline. If that fails, the job gets another parallelism only by a new run. */
    public static void attach(StreamGraph graph) {
        try {
            Outline outline = new Outline();
            outline.shape = shapeOf(graph);
            Map<Integer, byte[]> hashes = new StreamGraphHasherV2().traverseStreamGraphAndGenerateHashes(graph);
            nodesOf(graph).forEach(node -> outline.ids.add(StringUtils.byteToHexString(hashes.get(node.getId()))));
            graph.getJobConfiguration().setString(KEY, Answer.JSON.writeValueAsString(outline));
        } catch (IOException | RuntimeException | LinkageError e) {
            LoggerFactory.getLogger(Outline.class).warn("This job cannot be rescaled in place", e);
        }
    }

    /** Takes the configuration of a job that starts or comes back. A shared Flink keeps only that of its newest job. */
    public static void register(JobID job, Configuration config) {
        String text = config.getString(KEY, "");
        if (!text.isEmpty()) {
            OF_JOBS.clear();
            OF_JOBS.put(job, text);
        }
    }

    /** Null: the job has none. */
    public static Outline of(JobID job) throws IOException {
        String text = OF_JOBS.get(job);
        return text == null ? null : Answer.JSON.readValue(text, Outline.class);
    }

    /** In the order in which the program made them. Their numbers differ each time, since one counter serves the whole JVM. */
    public static List<StreamNode> nodesOf(StreamGraph graph) {
        List<StreamNode> nodes = new ArrayList<>(graph.getStreamNodes());
        nodes.sort(Comparator.comparing(StreamNode::getId));
        return nodes;
    }

    /** The same for graphs with the same operators, slot sharing groups and kinds of edges. */
    public static String shapeOf(StreamGraph graph) {
        List<StreamNode> nodes = nodesOf(graph);
        Map<Integer, Integer> positions = new HashMap<>();
        nodes.forEach(node -> positions.put(node.getId(), positions.size()));
        List<Object> parts = new ArrayList<>();
        for (StreamNode node : nodes) {
            parts.add(node.getOperatorName().replaceAll("\\[[0-9]+]", "")); // the planner's number
            parts.add(node.getSlotSharingGroup());
            for (StreamEdge edge : node.getInEdges()) {
                parts.add(positions.get(edge.getSourceId()));
                parts.add(edge.getTypeNumber());
                parts.add(edge.getPartitioner().getClass().getName());
            }
        }
        return Digest.of(parts.toArray());
    }
}
