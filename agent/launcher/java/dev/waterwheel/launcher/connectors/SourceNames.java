package dev.waterwheel.launcher.connectors;

import dev.waterwheel.launcher.cluster.Outline;
import dev.waterwheel.launcher.tool.Digest;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.slf4j.LoggerFactory;

/** The names by which a place tells the sources of a job apart. The readers of one table have one name. */
public final class SourceNames {
    private static final int LONGEST = 64;
    private static final int OF_DIGEST = 4;

    /** By their nodes, in the order of the graph. */
    final Map<StreamNode, MovableSource> sources = new LinkedHashMap<>();

    SourceNames(StreamGraph graph) {
        for (StreamNode node : Outline.nodesOf(graph)) {
            try {
                Connectors.askAboutParts(node, SourceConnector::openForSeek)
                        .ifPresent(source -> sources.put(node, source));
            } catch (RuntimeException | LinkageError e) {
                LoggerFactory.getLogger(SourceNames.class).warn("No seek can reach {}", node.getOperatorName(), e);
            }
        }
    }

    /** What the places of a source begin with: its name and a slash, or nothing if no other source can read its topics. */
    public static String prefixOf(StreamGraph graph, StreamNode node) {
        SourceNames names = new SourceNames(graph);
        return names.sources.containsKey(node) ? names.prefixOf(node) : "";
    }

    String prefixOf(StreamNode node) {
        Set<String> topics = sources.get(node).listTopics();
        boolean isAmbiguous = sources.keySet().stream()
                .filter(other -> !nameOf(other).equals(nameOf(node)))
                .map(other -> sources.get(other).listTopics())
                .anyMatch(others -> topics.isEmpty() || others.isEmpty() || !Collections.disjoint(topics, others));
        return isAmbiguous ? nameOf(node) + "/" : "";
    }

    /** The table or the operator, as its owner has written it. */
    static String titleOf(StreamNode node) {
        return node.getOperatorName().replaceAll("^Source: (KafkaSource-[^.]+\\.[^.]+\\.)?|\\[\\d+]$", "");
    }

    String nameOf(StreamNode node) {
        String word = wordOf(node);
        boolean isTaken = sources.keySet().stream()
                .anyMatch(
                        other -> wordOf(other).equals(word) && !identify(other).equals(identify(node)));
        return isTaken ? word + "-" + identify(node).substring(0, OF_DIGEST) : word;
    }

    private static String wordOf(StreamNode node) {
        String word = titleOf(node).replaceAll("[^\\w.-]", "_");
        return word.isEmpty() ? "_" : word.substring(0, Math.min(word.length(), LONGEST));
    }

    private String identify(StreamNode node) {
        return Digest.of(titleOf(node), sources.get(node).identifyServer());
    }
}
