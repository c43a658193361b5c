package dev.waterwheel.sql;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * What the state of each operator of a run means. It is stored as JSON, so fields are only added, and the text behind a
 * digest never changes.
 */
final class Plan {
    public String flinkVersion = "";

    /** Digest of the statements. */
    public String script = "";

    /** The same without their layout, which can change while a run goes on. Empty in older plans. */
    public String normalized = "";

    /** By their full names. */
    public Map<String, Table> tables = new TreeMap<>();

    /** By the identity of the table that they write. */
    public Map<String, Inserts> inserts = new LinkedHashMap<>();

    public List<Operator> operators = new ArrayList<>();

    /** Keys of statements that have changed a lasting catalog, see {@link CatalogChanges}. */
    public Set<String> done = new TreeSet<>();

    static final class Table {
        /** Stays when the table gets another name. */
        public String identity;

        /** Digest of its columns and options. */
        public String definition;
    }

    /** The INSERT statements that write one table. */
    static final class Inserts {
        public String table;
        public List<Integer> lines = new ArrayList<>();

        /** The table is a {@link StandIn}, so its operators are not known. */
        boolean standIn;
    }

    static final class Operator {
        /** In snapshots. */
        public String id;

        /** Whose hash is the id; null: Flink generated the id. */
        public String uid;

        /** The id that Flink would generate from the operator's position in the graph. */
        public String position;

        /** For people. */
        public String label;

        /** Digests, see {@link Lineage}. */
        public String meaning;
        public String filters;
        public String exact;
        public Set<String> locations;

        /** Tells apart the operators of one step, such as the writer and the committer of a sink. */
        public String role;

        public boolean sink;

        /** On how many paths its rows reach each table, by the table's identity. */
        public Map<String, Long> feeds;

        /** It is a source or has keyed state. Of others only a snapshot tells. */
        boolean stateful;

        int parallelism;
    }

    static String digest(Object... parts) {
        return UUID.nameUUIDFromBytes(Arrays.deepToString(parts).getBytes(StandardCharsets.UTF_8)).toString().replace("-", "");
    }
}
