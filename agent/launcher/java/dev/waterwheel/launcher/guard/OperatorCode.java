package dev.waterwheel.launcher.guard;

import static dev.waterwheel.internals.GraphMembers.GENERATED_CODE;
import static dev.waterwheel.internals.GraphMembers.GENERATED_REFERENCES;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.flink.streaming.api.graph.StreamEdge;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.util.StringUtils;

/**
 * Digests what Flink sends to the tasks of an operator. A program that reads its parallelism in main() and hands it to a function
 * gets another digest at another parallelism.
 */
public final class OperatorCode extends ObjectOutputStream {
    private static final String GENERATED = "org.apache.flink.table.runtime.generated.";

    /** The planner numbers its names with counters that serve the whole JVM. */
    private static final Pattern NUMBER_IN_NAME = Pattern.compile("\\$[0-9]+");

    private OperatorCode(OutputStream out) throws IOException {
        super(out);
        enableReplaceObject(true);
    }

    /** Has the job's global parameters too, which each function can read. */
    public static String digest(StreamGraph graph, StreamNode node) throws IOException, NoSuchAlgorithmException {
        MessageDigest sha = MessageDigest.getInstance("SHA-256");
        try (OperatorCode out = new OperatorCode(new DigestOutputStream(OutputStream.nullOutputStream(), sha))) {
            out.writeObject(new TreeMap<>(
                    graph.getExecutionConfig().getGlobalJobParameters().toMap()));
            out.writeObject(node.getOperatorFactory());
            out.writeObject(node.getStatePartitioners());
            for (StreamEdge edge : node.getInEdges()) {
                out.writeObject(edge.getPartitioner());
            }
        }
        return StringUtils.byteToHexString(sha.digest());
    }

    @Override
    protected Object replaceObject(Object object) {
        Object code = object.getClass().getName().startsWith(GENERATED) ? GENERATED_CODE.ofAny(object) : null;
        if (code instanceof String) {
            String unnumbered = NUMBER_IN_NAME.matcher((String) code).replaceAll("");
            return Arrays.asList(unnumbered, GENERATED_REFERENCES.<Object>get(object));
        }
        // A stream writes an object once, so equal texts must be one object in both graphs.
        return object instanceof String ? ((String) object).intern() : object;
    }
}
