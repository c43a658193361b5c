package dev.waterwheel.sql.plan;

import dev.waterwheel.sql.connectors.Beginning;
import dev.waterwheel.sql.connectors.Identity;
import dev.waterwheel.sql.connectors.UsedTable;
import dev.waterwheel.sql.script.Statement;
import dev.waterwheel.sql.tree.Comparison;
import dev.waterwheel.sql.tree.OldKeys;
import dev.waterwheel.sql.tree.Tree;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.annotation.JsonAlias;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.annotation.JsonProperty;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.JsonParseException;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.table.catalog.ContextResolvedTable;

/**
 * What the state of each operator of a run means. It is stored as JSON, so fields are only added, and the text behind a
 * digest never changes.
 *
 * <p>A new plan also has the graph that it describes, and its tree has the settings of that graph. The proofs read a plan, and the job is submitted from the same one.
 */
public final class Plan {
    public String flinkVersion = "";

    /** Digest of the statements. */
    public String script = "";

    /** The same without their layout, which can change while a run goes on. Empty in older plans. */
    public String normalized = "";

    /** Digest of the statements with the values of their variables, and of their settings. Empty in older plans. */
    public String resolved = "";

    /** The same with only the variables outside of options, and without layout and settings. Empty in older plans. */
    public String queries = "";

    /** For the digests of values that can be secret. Each plan has that of the plan before it. */
    public String key = UUID.randomUUID().toString();

    /** Digest of all that decides about state. Empty in older plans. */
    public String fingerprint = "";

    /** Changes with each new fingerprint, also with one that the job had before. So a consent cannot be used twice. */
    public String edition = "";

    /** By their full names. */
    public Map<String, Table> tables = new TreeMap<>();

    /** Digests of the addresses of its tables, see {@code Server}. Null in older plans, and for a batch job. */
    public Set<String> addresses;

    /** By the identity of the table that they write. */
    public Map<String, Inserts> inserts = new LinkedHashMap<>();

    public List<Operator> operators = new ArrayList<>();

    /**
     * Each comes after its inputs. The oldest plans have none. Under its new name a released runner does not find it, and plans
     * the statements again instead of missing its own premises.
     */
    @JsonProperty("holders")
    @JsonAlias("steps")
    public List<Step> steps = new ArrayList<>();

    /** Null in older plans, and if the planner's objects cannot be read. */
    public Tree tree;

    /** For the digest of each meaning and filter, one that its other spellings have too. Empty in older plans. */
    public Map<String, String> spellings = new TreeMap<>();

    /** See {@link Comparison#refiltered}. */
    public Map<String, Set<String>> refiltered = new TreeMap<>();

    /** The identities of the tables that some edit since their last replay has made right only from then on. */
    public Set<String> partial = new TreeSet<>();

    /** What tables lack since a replay, by their identities. */
    public Map<String, String> lacks = new TreeMap<>();

    /** By the destination of each table that can have some. Null in older plans. */
    public Map<String, OldKeys> leftKeys;

    /** The ids of the requests for a replay that were carried out, the newest last. */
    public List<String> replays = new ArrayList<>();

    /** Keys of statements that have changed a lasting catalog, see {@code CatalogChanges}. */
    public Set<String> done = new TreeSet<>();

    public transient StreamGraph graph;

    /** Each use of a table in the graph, as Flink's catalog has the table, and as its connector is asked about it. */
    public transient List<ContextResolvedTable> catalogTables;

    public transient List<UsedTable> usedTables;

    public static final class Table {
        /** Stays when the table gets another name. */
        public String identity;

        /** Digest of its columns and options. */
        public String definition;
    }

    /** The INSERT statements that write one table. */
    public static final class Inserts {
        public String table;
        public List<Integer> lines = new ArrayList<>();

        /** Digest of its connector, topic, path and the like. Empty in older plans, and if it has none of them. */
        public String destination = "";

        /** See {@code Readers}. */
        public int reader;

        /** The table is a {@code StandIn}, so its operators are not known. */
        public transient boolean standIn;
    }

    /** A node of the planner that is a source or a sink, or has keyed state. It can have several operators. */
    public static final class Step {
        /** For people. */
        public String label;

        public boolean sink;

        /** Identities of the tables that its rows reach. */
        public Set<String> tables;

        /** See {@link Premises}. */
        public Map<String, String> premises = new TreeMap<>();

        /** For each input, the numbers of the nearest steps that can update or delete rows which arrive there. */
        public List<Set<Integer>> changesFrom = new ArrayList<>();

        /** Digest of the types in its state: Flink can restore state of the same shape, whatever it means. Null: it has none. */
        public String shape;

        /** The names of the columns that it holds; empty for one that Flink has named. */
        public List<String> fields = new ArrayList<>();

        /** Of a source; null: not known. */
        @JsonProperty("kafka")
        public Identity identity;

        /** Of a source: the replay from whose beginning it has read; null: none. */
        public Beginning replay;

        public transient Flow flow;

        /** Its first operator that is a source or has keyed state; null: it has none. */
        public transient StreamNode node;

        /** Of a source, see {@code Chains.assignersOf}. */
        public transient List<StreamNode> assigners;

        /** Of a sink: it does no harm to write its rows again. */
        public transient boolean replacesRows;

        /** Of a sink: a change of a row that it has not written does no harm. */
        boolean takesAnyChange;

        /** Of a source. They can hold secrets, so they are not saved. */
        public transient Map<String, String> options;
    }

    public static final class Operator {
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

        /** The number of its step; -1: it belongs to none. */
        @JsonProperty("holder")
        @JsonAlias("step")
        public int step = -1;

        /** On how many paths its rows reach each table, by the table's identity. */
        public Map<String, Long> feeds;

        /** See {@code Readers}. Its state fits the positions of no other reader. */
        public int reader;

        /** It exists only for spec.maxDelay. */
        public boolean batching;

        /** It is a source or has keyed state. Of others only a snapshot tells. */
        public transient boolean stateful;

        public transient int parallelism;
        public transient StreamNode node;
    }

    public boolean wasMadeOf(List<Statement> statements) {
        return script.equals(Statement.digest(statements)) || normalized.equals(Statement.normalizedDigest(statements));
    }

    /** Whether spec.maxDelay gives the job a mini-batch. */
    public boolean usesDelay() {
        return operators.stream().anyMatch(operator -> operator.batching);
    }

    /** Whether the rows of a source can be updated or deleted. */
    public boolean sendsChanges(Step source) {
        int number = steps.indexOf(source);
        return steps.stream().flatMap(step -> step.changesFrom.stream()).anyMatch(input -> input.contains(number));
    }

    /** The nodes of a new plan that write a statement's rows. If Flink has merged some, they are all of its table. */
    public List<Flow> sinksOf(Tree.Insert insert) {
        List<Flow> sinks = steps.stream()
                .filter(step -> step.sink && step.tables.contains(insert.table))
                .map(step -> step.flow)
                .collect(Collectors.toList());
        if (sinks.isEmpty()) {
            throw new IllegalStateException("The sink of " + insert.table + " has an interface that is not known");
        }
        List<Tree.Insert> writers = tree.inserts.stream()
                .filter(other -> other.table.equals(insert.table))
                .collect(Collectors.toList());
        return sinks.size() == writers.size() ? List.of(sinks.get(writers.indexOf(insert))) : sinks;
    }

    /** Released runners saved digests without a key. */
    public static Plan read(InputStream file) throws IOException {
        JsonNode saved = PlanStore.JSON.readTree(file);
        if (!saved.isObject()) {
            throw new JsonParseException(null, "It has no plan in it");
        }
        Plan plan = PlanStore.JSON.treeToValue(saved, Plan.class);
        if (!saved.has("key")) {
            plan.resolved = Tree.digest(plan.key, plan.resolved);
            plan.tables.values().forEach(table -> table.definition = Tree.digest(plan.key, table.definition));
        }
        return plan;
    }
}
