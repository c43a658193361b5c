package dev.waterwheel.sql.replay;

import dev.waterwheel.sql.connectors.InputPast;
import dev.waterwheel.sql.connectors.Past;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.Premises;
import dev.waterwheel.sql.plan.Steps;
import dev.waterwheel.sql.script.Tables;
import dev.waterwheel.sql.tree.OldKeys;
import dev.waterwheel.sql.tree.Repetition;
import dev.waterwheel.sql.tree.Tree;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * What a replay does to one table. It is exact if each rule holds: the table then ends as the new statements give it for all rows
 * that were ever written. docs/jobs/replay.md lists the rules by name.
 */
public final class ReplayProof {
    static final Map<String, Consumer<ReplayProof>> RULES = new LinkedHashMap<>();

    /** Operators that never look at a watermark. */
    private static final String TIMELESS =
            "TableSourceScan|(Global|Incremental)?GroupAggregate|Join|MultiJoin|Rank|(Sort)?Limit|ChangelogNormalize|Sink";

    /** While event time is held, these keep a total for each window and key. The others keep each row. */
    private static final String KEEP_TOTALS = TIMELESS + "|.*WindowAggregate|.*Deduplicate|WindowRank";

    private static final long MOST_HELD_RECORDS = 100_000_000;
    private static final String NEW_TABLE = "Give it a new table, topic or path";

    static {
        RULES.put("the sources read again", ReplayProof::sourcesReadAgain);
        RULES.put("no row is written twice", ReplayProof::noRowTwice);
        RULES.put("the same keys", ReplayProof::sameKeys);
        RULES.put("all rows come again", ReplayProof::allRows);
        RULES.put("no record was skipped", ReplayProof::noneSkipped);
        RULES.put("all versions come again", ReplayProof::allVersions);
        RULES.put("each key is written again", ReplayProof::eachKeyAgain);
        RULES.put("the order makes no difference", ReplayProof::anyOrder);
        RULES.put("no row is late", ReplayProof::noneLate);
        RULES.put("no lookup", ReplayProof::noLookup);
        RULES.put("no clock", ReplayProof::noClock);
        RULES.put("no TTL", ReplayProof::noTtl);
    }

    /** Why it is not possible; empty: it is. */
    public String obstacle = "";

    /** What the table lacks afterwards. */
    public final Set<String> losses = new LinkedHashSet<>();

    /** Those of them that the owner has asked for, by naming a time or by a seek. */
    private final Set<String> wanted = new HashSet<>();

    private final Plan plan;
    private final String table;
    private final WrittenTables written;
    private final List<Plan.Step> steps;
    private final Map<Plan.Step, Past> sources = new LinkedHashMap<>();
    private final List<Repetition> inserts = new ArrayList<>();

    public ReplayProof(Plan plan, WrittenTables written, String table, Function<Plan.Step, Past> pasts) {
        this.table = table;
        this.plan = plan;
        this.written = written;
        steps = plan.steps.stream().filter(step -> step.tables.contains(table)).collect(Collectors.toList());
        if (!readStatements()) {
            refuse("no rule says what its statement depends on");
            return;
        }
        steps.stream().filter(step -> step.options != null).forEach(source -> sources.put(source, pasts.apply(source)));
        RULES.values().forEach(rule -> rule.accept(this));
    }

    private boolean readStatements() {
        try {
            for (Tree.Insert insert : plan.tree == null ? List.<Tree.Insert>of() : plan.tree.inserts) {
                inserts.addAll(insert.table.equals(table) ? List.of(new Repetition(plan.tree, insert)) : List.of());
            }
            return !inserts.isEmpty();
        } catch (RuntimeException | StackOverflowError e) { // the other ways must stay open
            LoggerFactory.getLogger(ReplayProof.class).warn("The statements cannot be read, so no replay is proven", e);
            return false;
        }
    }

    public boolean isPossible() {
        return obstacle.isEmpty();
    }

    public boolean needsConsent() {
        return !wanted.containsAll(losses);
    }

    /** Follows the words "a replay". */
    @Override
    public String toString() {
        if (!isPossible()) {
            return "is not possible: " + obstacle;
        }
        return losses.isEmpty() ? "is exact" : "loses " + lost();
    }

    public String lost() {
        return String.join(", and ", losses);
    }

    /** Whether a source holds event time until its replay has ended. */
    static boolean holdsEventTime(Plan plan, Plan.Step source, Past past) {
        boolean keepsRows = plan.steps.stream()
                .anyMatch(
                        step -> step.flow.upstream.contains(source.flow) && !step.flow.step.kind.matches(KEEP_TOTALS));
        boolean fitsInState = !keepsRows || past.records() <= MOST_HELD_RECORDS;
        return past.hasAnEnd() && fitsInState && source.assigners != null;
    }

    static boolean waitsForEventTime(Plan.Step step) {
        return !step.flow.step.kind.matches(TIMELESS + "|Values")
                && !step.flow.step.attribute("order").equals("PROCTIME");
    }

    private void refuse(String why) {
        obstacle = obstacle.isEmpty() ? why : obstacle;
    }

    private Stream<Plan.Step> sinks() {
        return steps.stream().filter(step -> step.sink && !Tables.keepsNoRows(step.flow.step.table));
    }

    /** Those with state between the sources and the sink. */
    private Stream<Plan.Step> operators() {
        return steps.stream()
                .filter(step ->
                        !step.sink && step.options == null && !step.flow.step.kind.equals("ChangelogNormalize"));
    }

    private boolean hasOldRows() {
        return sinks().count() > 0 && !written.isNew(table);
    }

    private String named(Function<Repetition, Set<String>> part) {
        return inserts.stream()
                .flatMap(insert -> part.apply(insert).stream())
                .distinct()
                .collect(Collectors.joining(" and "));
    }

    private void sourcesReadAgain() {
        if (sources.isEmpty()) {
            refuse("it has no source to read again");
        }
        sources.forEach((source, past) -> {
            if (past.kind == Past.Kind.NOT_KNOWN) {
                refuse(source.label + " is not known to read its rows again");
            } else if (past.kind == Past.Kind.SILENT) {
                refuse(source.label + " has not told which rows it still has");
            } else if (!past.obstacle.isEmpty()) {
                refuse(source.label + " " + past.obstacle);
            }
        });
    }

    private void noRowTwice() {
        if (hasOldRows() && !sinks().allMatch(sink -> sink.replacesRows)) {
            refuse("it would write rows twice. " + NEW_TABLE);
        }
    }

    private void sameKeys() {
        OldKeys keys = hasOldRows() ? written.oldKeysOf(table) : null;
        if (keys != null && keys.replaced) {
            refuse("old keys would stay beside the new ones, since " + written.causeOf(keys) + ". " + NEW_TABLE);
        } else if (keys != null) {
            losses.add("the deletion of keys that the SQL no longer writes (" + written.causeOf(keys)
                    + ", so they stay, unless the table is new)");
        }
    }

    private void allRows() {
        sources.forEach((source, past) -> {
            int known = losses.size();
            if (past.deleted > 0) {
                losses.add("what came before " + Past.moment(past.wholeSince) + " (" + past.system + " has deleted "
                        + Past.count(past.deleted, "record") + " of " + source.label + ")");
            } else if (past.since >= 0) {
                wanted.add("what came before " + Past.moment(past.since) + " (the time that was given)");
                losses.addAll(wanted);
            }
            if (!past.gone.isEmpty()) {
                losses.add("earlier rows of " + source.label + " (" + past.gone + ")");
            }
            if (past.ofEvents && past.forgetsVersions()) {
                losses.add("what compaction has removed from " + source.label
                        + (past.compacted == null ? " (" + past.system + " did not tell whether it compacts)" : ""));
            }
            boolean takesRowsBack = source.flow.changing && !past.ofUpserts;
            if (losses.size() > known && takesRowsBack && operators().count() > 0) {
                refuse(source.label + " lacks earlier changes, so rows would be taken back that were never counted");
            }
        });
    }

    private void noneSkipped() {
        sources.forEach((source, past) -> {
            InputPast input = past.input;
            if (input.skipped > 0) {
                String lost = Past.count(input.skipped, "record") + " of " + source.label + " that a seek has skipped ("
                        + input.places;
                if (source.flow.changing && !past.ofUpserts && operators().count() > 0) {
                    losses.add(lost + ", so rows can be taken back that were never counted)");
                } else {
                    losses.add(lost + ")");
                    wanted.add(lost + ")");
                }
            }
            if (input.cut > 0 || input.isUnread) {
                losses.add("skipped records of " + source.label + " that are not known (the job "
                        + (input.isUnread ? "cannot read its past" : "has skipped more than it remembers")
                        + ", so the replay can fail at one)");
            }
        });
    }

    private void allVersions() {
        sources.forEach((source, past) -> {
            boolean keepsLastVersions = past.forgetsVersions() && source.flow.changing;
            if (keepsLastVersions
                    && operators()
                            .anyMatch(step -> waitsForEventTime(step) && step.flow.upstream.contains(source.flow))) {
                losses.add("earlier versions of the rows of " + source.label);
            }
        });
    }

    private void eachKeyAgain() {
        if (!hasOldRows()) {
            return;
        }
        sources.forEach((source, past) -> {
            if (past.forgetsVersions() && !past.ofEvents) {
                losses.add("deletions in " + source.label
                        + " that the job has not read yet (their keys stay, unless the table is new)");
            }
        });
        if (!inserts.stream().allMatch(insert -> insert.writesEachKeyAgain)) {
            losses.add(
                    "the deletion of rows that leave the result meanwhile (their keys stay, unless the table is new)");
        } else if (plan.tree.worksInBatches() && inserts.stream().anyMatch(insert -> insert.readsChanges)) {
            losses.add(
                    "the deletion of rows that come and go within one mini-batch"
                            + " (their keys stay, unless the table is new, or the job has no maxDelay and no table.exec.mini-batch)");
        }
    }

    private void anyOrder() {
        sources.forEach((source, past) -> {
            if (source.flow.changing && past.newestFile >= 0 && !past.disorder.isEmpty()) {
                refuse("changes could come in the wrong order, since " + source.label + " " + past.disorder);
            }
        });
        String sensitive = named(insert -> insert.ordered);
        if (sensitive.isEmpty() && sinks().anyMatch(this::letsTheLastRowWin)) {
            sensitive = "which row of a key is written last";
        }
        if (!sensitive.isEmpty() && !disorder().isEmpty()) {
            losses.add("the original order of its input (values can differ: " + sensitive
                    + " depends on that order, and " + disorder() + ")");
        }
    }

    private boolean letsTheLastRowWin(Plan.Step sink) {
        boolean hasOneRowForEachKey =
                inserts.size() == 1 && (Steps.keyIsUnique(sink.flow) || inserts.get(0).isKeyedByItsGroups);
        return sink.replacesRows && !hasOneRowForEachKey;
    }

    /** Why rows can reach an operator in another order than before; empty: they cannot. */
    private String disorder() {
        if (sources.size() != 1
                || inserts.stream().mapToLong(insert -> insert.scans).sum() > 1) {
            return "the rows of its sources can mix in another way";
        }
        Plan.Step source = sources.keySet().iterator().next();
        Past past = sources.get(source);
        if (!past.disorder.isEmpty()) {
            return source.label + " " + past.disorder;
        } else if (past.forgetsVersions() && past.newestFile < 0) {
            return source.label + " has only its present rows";
        }
        boolean isParallel =
                plan.operators.stream().anyMatch(now -> now.feeds.containsKey(table) && now.parallelism > 1);
        long shuffles = steps.stream()
                .filter(step -> step.options == null && (!step.sink || letsTheLastRowWin(step)))
                .count();
        if (shuffles > 1 && isParallel) {
            return "parallel operators mix the rows";
        }
        return shuffles > 1 && plan.tree.worksInBatches() ? "a mini-batch mixes the rows" : "";
    }

    private void noneLate() {
        sources.forEach((source, past) -> {
            boolean isTimed =
                    operators().anyMatch(step -> waitsForEventTime(step) && step.flow.upstream.contains(source.flow));
            if (isTimed && past.kind != Past.Kind.NEW && !holdsEventTime(plan, source, past)) {
                losses.add("rows of " + source.label + " that come behind its watermark (it cannot hold event time)");
            }
        });
    }

    private void noLookup() {
        String lookups = named(insert -> insert.lookups);
        if (!lookups.isEmpty()) {
            losses.add("what " + lookups + " had earlier (old rows are looked up as it is now)");
        }
    }

    private void noClock() {
        String deciding = named(insert -> insert.decidingClocks);
        String others = named(insert -> insert.writtenClocks);
        if (!deciding.isEmpty()) {
            refuse("its rows or keys depend on " + deciding + ", which would answer differently");
        } else if (!others.isEmpty()) {
            losses.add("the earlier values of " + others + " (old rows get new ones)");
        }
    }

    private void noTtl() {
        if (steps.stream().anyMatch(step -> step.premises.containsKey(Premises.TTL))) {
            losses.add("the times at which state expired (its TTL goes by the clock)");
        }
    }
}
