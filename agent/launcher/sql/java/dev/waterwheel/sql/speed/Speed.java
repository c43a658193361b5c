package dev.waterwheel.sql.speed;

import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.Formats;
import dev.waterwheel.sql.connectors.Trait;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.flink.configuration.Configuration;

/**
 * The rules for speed that depend on a job's plan. Each answers with a name of the agent's package flink/speed, which has their words
 * and all other rules. Without the agent's option, no rule applies.
 */
public final class Speed {
    public static final String BATCHES = "mini-batch";
    public static final String INHERITED_BATCHES = "mini-batch:in-flight";
    public static final String MIDWAY = "no-mini-batch:midway";
    public static final String DELETIONS = "no-mini-batch:deletions";
    public static final String OTHER_STATE = "no-mini-batch:state";
    public static final String FINISHED = "no-mini-batch:finished";
    public static final String IN_FLIGHT = "no-mini-batch:in-flight";
    public static final String REPLAY = "no-mini-batch:replay";
    public static final String REUSES = "object-reuse";

    /** The agent's option, with the names of its own rules. */
    private static final String ON = "waterwheel.speed";

    /** Of a job's graph: the answers of the rules here. */
    public static final String ANSWERS = ON + ".of-plan";

    private static final String DELAY_MILLIS = ON + ".max-delay";
    private static final String HELD_ROWS = ON + ".held-rows";

    /** Connectors of tests. */
    private static final String ALSO_KNOWN = ON + ".also-known";

    private static final String OBJECT_REUSE = "pipeline.object-reuse";
    private static final String MINI_BATCH = "table.exec.mini-batch.";

    /** Their results do not depend on watermarks. {@link Traits} knows the exceptions. */
    private static final Set<String> TIMELESS = names(
            "TableSourceScan Values Calc Correlate Expand Union Exchange Sink"
                    + " WatermarkAssigner DropUpdateBefore ChangelogNormalize GroupAggregate Join Deduplicate Rank Limit SortLimit");

    /** As those above, each gets the rows that it holds from a shuffle, which copies them, or it copies them itself. */
    private static final Set<String> ALSO_COPYING = names("MiniBatchAssigner LocalGroupAggregate GlobalGroupAggregate"
            + " IncrementalGroupAggregate WindowTableFunction WindowAggregate LocalWindowAggregate GlobalWindowAggregate"
            + " GroupWindowAggregate WindowRank WindowDeduplicate WindowJoin IntervalJoin TemporalJoin TemporalSort"
            + " OverAggregate");

    private final Configuration config;
    private final String answerOfThePast;

    /** Takes the answer for a job whose past allows no mini-batch, or {@link #INHERITED_BATCHES} if it needs one. It is empty otherwise. */
    public Speed(Configuration config, String answerOfThePast) {
        this.config = config;
        this.answerOfThePast = answerOfThePast;
    }

    /** For a plan that has to be the one of plain Flink. */
    public static Configuration withoutRules(Configuration config) {
        Configuration plain = new Configuration(config);
        plain.removeKey(ON);
        return plain;
    }

    private static Set<String> names(String text) {
        return Set.of(text.split(" "));
    }

    /** Whether operators pass rows on without a copy. Empty: somebody else decides. */
    public String reuse(Traits job) {
        if (!config.containsKey(ON) || job.given.contains(OBJECT_REUSE)) {
            return "";
        } else if (job.hasOwnCode) {
            return "no-object-reuse:code";
        } else if (!unknownConnectors(job).isEmpty()) {
            return "no-object-reuse:connector";
        }
        boolean allCopy = job.kinds.stream().allMatch(kind -> TIMELESS.contains(kind) || ALSO_COPYING.contains(kind));
        return allCopy ? REUSES : "no-object-reuse:operator";
    }

    public static Map<String, String> optionsToReuse() {
        return Map.of(OBJECT_REUSE, "true");
    }

    /** Whether totals are worth a mini-batch, and the owner allows that. It takes the proof of {@link FinalValues}. Empty: no delay. */
    public String batch(Traits job, Supplier<String> proof) {
        if (!config.containsKey(ON) || !config.containsKey(DELAY_MILLIS)) {
            return "";
        } else if (job.given.stream().anyMatch(Speed::decidesOnBatches)) {
            return "no-mini-batch:given";
        } else if (!job.kinds.contains(Twins.TOTAL)) {
            return "no-mini-batch:no-totals";
        } else if (job.redefinesTotals) {
            return OTHER_STATE;
        } else if (mayUseWatermarks(job)) {
            return "no-mini-batch:time";
        }
        String obstacle = proof.get();
        if (answerOfThePast.equals(INHERITED_BATCHES)) {
            return obstacle.isEmpty() ? BATCHES : INHERITED_BATCHES;
        } else if (!obstacle.isEmpty()) {
            return obstacle;
        }
        return answerOfThePast.isEmpty() ? BATCHES : answerOfThePast;
    }

    public static boolean allowsBatches(String answer) {
        return answer.equals(BATCHES) || answer.equals(INHERITED_BATCHES);
    }

    private static boolean decidesOnBatches(String key) {
        return key.startsWith(MINI_BATCH) || key.startsWith("table.exec.async-state.");
    }

    /** A mini-batch replaces the job's watermarks by its own, which end each batch. */
    private boolean mayUseWatermarks(Traits job) {
        Set<String> kinds = new HashSet<>(job.kinds);
        kinds.remove("LookupJoin");
        return job.readsWatermarks
                || !TIMELESS.containsAll(kinds)
                || !unknownConnectors(job).stream()
                        .allMatch(name -> name.matches(Formats.BLIND_TO_WATERMARKS)
                                || Connectors.find(name).has(Trait.BLIND_TO_WATERMARKS));
    }

    private Set<String> unknownConnectors(Traits job) {
        Set<String> unknown = new HashSet<>(job.connectors);
        unknown.removeIf(name ->
                name.matches(Formats.COPIES_ROWS) || Connectors.find(name).has(Trait.COPIES_ROWS));
        if (config.containsKey(ALSO_KNOWN)) {
            unknown.removeAll(names(config.getString(ALSO_KNOWN, "")));
        }
        return unknown;
    }

    /** The operators that work in batches share the rows that the heap can hold. */
    public Map<String, String> optionsToBatch(Set<Object> nodes) {
        long rows = Long.parseLong(config.getString(HELD_ROWS, "1"))
                / nodes.stream().filter(Twins::worksInBatches).count();
        return Map.of(
                MINI_BATCH + "enabled",
                "true",
                MINI_BATCH + "allow-latency",
                config.getString(DELAY_MILLIS, "") + " ms",
                MINI_BATCH + "size",
                String.valueOf(Math.max(rows, 1)));
    }

    /** A join reads the option when it gets its code. Totals and deduplications have noted it by then. */
    public static Map<String, String> optionsToSpareJoins() {
        return Map.of(MINI_BATCH + "enabled", "false");
    }
}
