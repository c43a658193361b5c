package dev.waterwheel.sql.tree;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.annotation.JsonIgnore;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.annotation.JsonPropertyOrder;
import org.apache.flink.util.StringUtils;

/** All that a job's statements say, as Flink has validated them and before it optimizes them. It is stored as JSON. */
@JsonPropertyOrder("nodes")
public final class Tree {
    private static final int DIGEST_BYTES = 12;

    /** Each comes after its parts, and equal nodes are one. So the file is flat, however deep a query is. */
    public List<Node> nodes = new ArrayList<>();

    public List<Insert> inserts = new ArrayList<>();
    /** The options of SQL with which the job runs, if they differ from their defaults, and the classes of the functions that statements call. */
    public Node settings;
    /** The identity of each table, by its full name. */
    public Map<String, String> identities = new TreeMap<>();

    /** The user's functions that say that they answer differently each time. */
    final Set<String> unrepeatable = new TreeSet<>();

    /** One INSERT statement. */
    public static final class Insert {
        /** The identity of the table that it writes. */
        public String table;

        /** Digest of the topic, path or table in the other system; empty: not known. */
        public String destination = "";

        public Node query;
        /** Its hints, by their names. */
        public Node hints;
        /** Its sink is told to update or delete rows. */
        public boolean changing;
        /** Flink holds the rows of its sink in state. */
        public boolean materialized;
        /** The columns by which its sink replaces rows; null: it is told whole rows to take back. */
        public List<Integer> key;

        @JsonIgnore
        public final Optimized optimized = new Optimized();
    }

    /** What Flink has made of a new statement. The rules ask it where the optimizer decides. */
    public static final class Optimized {
        /** The kinds of its operators with state. */
        public final Set<String> operators = new TreeSet<>();
        /** How often each column of a source is a part of their keys. */
        public final Map<String, Long> keys = new TreeMap<>();
        /** The same for each column of the result; empty: not known. */
        public final List<Map<String, Long>> results = new ArrayList<>();
        /** The identities of the tables from whose old statements its operators take state, apart from sources. */
        public final Set<String> takesFrom = new TreeSet<>();
        /** The identities of the sources that continue from a position. */
        public final Set<String> continuing = new TreeSet<>();
        /** Those of them that may have read a row. */
        public final Set<String> underWay = new TreeSet<>();
        /** The start creates or changes its table, so a check does not know it. */
        public boolean standIn;
        /** An old operator for its table has state that no new one takes. */
        public boolean losesState;
    }

    /** Whether the job has a mini-batch, by its owner's setting or by spec.maxDelay. */
    public boolean worksInBatches() {
        return settings.fields.containsKey("table.exec.mini-batch.enabled");
    }

    /** Replaces each value that can be secret by its digest. Only trees with the same key can be compared. */
    public void seal(String key) {
        for (Node node : nodes) {
            node.secrets.forEach((name, values) -> node.fields.put(
                    name, values.stream().map(value -> digest(key, value)).collect(Collectors.joining(","))));
        }
    }

    /** A digest that no table of known texts reverses. */
    public static String digest(String key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key.getBytes(StandardCharsets.UTF_8), mac.getAlgorithm()));
            return StringUtils.byteToHexString(
                    Arrays.copyOf(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)), DIGEST_BYTES));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
