package dev.waterwheel.sql.speed;

import static dev.waterwheel.internals.PlannerMembers.NEEDS_RETRACTION;
import static dev.waterwheel.internals.PlannerMembers.SOURCE_CONNECTOR;
import static dev.waterwheel.internals.PlannerMembers.SOURCE_SPEC;
import static dev.waterwheel.sql.speed.Traits.kindOf;

import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.SinkConnector;
import dev.waterwheel.sql.connectors.Writing;
import dev.waterwheel.sql.script.Tables;
import dev.waterwheel.sql.tree.Repetition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.types.RowKind;

/**
 * Proves that each table ends with the same rows with and without a mini-batch. It reads only the plan without one: retention, a seek
 * or a failure can come at any time after the batches were chosen.
 *
 * <p>A total without batches ignores a row that is taken back from an empty key. One in batches counts it, in one phase or in two. So
 * each row that is taken back must have been added before. The operators that can work in batches promise that of their own output,
 * since they take back only what their state has. No source promises it.
 */
public final class FinalValues {
    private static final String RANK = "Rank|(Sort)?Limit";

    /** They have no batches, but what they make of an unknown row depends on the updates that the batches leave out. */
    private static final String HOLD_ROWS = "Join|" + RANK;

    /** Over appended rows, these never return to an earlier value. */
    private static final String ONE_WAY = "(COUNT|MIN|MAX)\\(.*";

    private final Function<Object, List<Object>> inputs;
    private final List<Object> sinks;

    /** Takes the last node of each INSERT. */
    public FinalValues(Function<Object, List<Object>> inputs, List<Object> sinks) {
        this.inputs = inputs;
        this.sinks = sinks;
    }

    /** Returns the answer of {@link Speed} against batches, or nothing if they are proven. */
    public String findObstacle(List<Repetition> statements) {
        if (sinks.stream().flatMap(this::withAllBefore).anyMatch(this::dependsOnTheBeginning)) {
            return Speed.MIDWAY;
        } else if (sinks.stream().anyMatch(sink -> mayTakeBackOtherRows(sink, statements))) {
            return Speed.OTHER_STATE;
        }
        return sinks.stream().anyMatch(sink -> mayMissADeletion(sink, statements)) ? Speed.DELETIONS : "";
    }

    /**
     * A failed run can have written a value that the next one passes within a batch, back to the value in its state. These nodes must
     * therefore write a key although it has not changed.
     */
    public Set<Object> findRewriters() {
        return sinks.stream()
                .filter(sink -> keepsKeysOfAFailedRun(Tables.of(sink)))
                .flatMap(this::withAllBefore)
                .filter(node -> Twins.worksInBatches(node) && !movesOneWay(node))
                .collect(Collectors.toSet());
    }

    private static boolean movesOneWay(Object node) {
        return kindOf(node).equals(Twins.TOTAL)
                && !takesRowsBack(node)
                && Twins.callsOf(node).stream().allMatch(call -> call.matches(ONE_WAY));
    }

    private boolean dependsOnTheBeginning(Object node) {
        boolean meetsBatches = takesRowsBack(node) || kindOf(node).matches(HOLD_ROWS) && followsBatches(node);
        return meetsBatches && findSenders(node).anyMatch(FinalValues::readsChanges);
    }

    /** A lookup, a clock or expired state can make a row that is taken back differ from the one that was added. */
    private boolean mayTakeBackOtherRows(Object sink, List<Repetition> statements) {
        boolean readsAClock = findWriters(sink, statements).anyMatch(statement -> !statement.decidingClocks.isEmpty());
        return withAllBefore(sink)
                .filter(FinalValues::takesRowsBack)
                .anyMatch(total -> readsAClock || findSenders(total).anyMatch(FinalValues::mayAnswerDifferently));
    }

    /**
     * After a failure the job reads rows again that it has written. If one batch then has both the arrival of a key and its
     * departure, it writes neither, and the key stays in the table. A ranking likewise hears nothing of a row that has entered it and
     * left it again.
     */
    private boolean mayMissADeletion(Object sink, List<Repetition> statements) {
        boolean losesKeys = findWriters(sink, statements)
                .anyMatch(statement -> statement.readsChanges || !statement.writesEachKeyAgain);
        boolean ranksBatches = withAllBefore(sink).anyMatch(node -> kindOf(node).matches(RANK) && followsBatches(node));
        return (ranksBatches || losesKeys && followsBatches(sink)) && keepsKeysOfAFailedRun(Tables.of(sink));
    }

    /** A table that appends gets rows twice after a failure, with batches or without. */
    private static boolean keepsKeysOfAFailedRun(ContextResolvedTable table) {
        Map<String, String> options = Tables.options(table);
        SinkConnector connector = Connectors.findSink(Connectors.nameIn(options));
        Writing writing = connector.judgeOlderStart(
                options, table.getResolvedSchema().getPrimaryKey().isPresent());
        return writing != Writing.APPENDS && writing != Writing.DISCARDS && !connector.commitsAtCheckpoints(options);
    }

    private static boolean takesRowsBack(Object node) {
        return kindOf(node).equals(Twins.TOTAL) && NEEDS_RETRACTION.<Boolean>get(node);
    }

    private static boolean readsChanges(Object node) {
        return kindOf(node).equals("TableSourceScan")
                && !SOURCE_CONNECTOR
                        .<ScanTableSource>get(SOURCE_SPEC.ofAny(node))
                        .getChangelogMode()
                        .containsOnly(RowKind.INSERT);
    }

    private static boolean mayAnswerDifferently(Object node) {
        return kindOf(node).equals("LookupJoin") || kindOf(node).matches(HOLD_ROWS) && Twins.expires(node);
    }

    private boolean followsBatches(Object node) {
        return withAllBefore(node).anyMatch(Twins::worksInBatches);
    }

    private static Stream<Repetition> findWriters(Object sink, List<Repetition> statements) {
        return statements.stream().filter(statement -> statement.table.equals(Tables.name(Tables.of(sink))));
    }

    private Stream<Object> withAllBefore(Object node) {
        return walkBack(List.of(node), any -> true);
    }

    /** The nodes whose rows reach a node without passing the state of one that can work in batches. */
    private Stream<Object> findSenders(Object node) {
        return walkBack(inputs.apply(node), sender -> !Twins.worksInBatches(sender));
    }

    private Stream<Object> walkBack(List<Object> first, Predicate<Object> passes) {
        Set<Object> found = new HashSet<>();
        Deque<Object> open = new ArrayDeque<>(first);
        while (!open.isEmpty()) {
            Object node = open.pop();
            if (passes.test(node) && !found.contains(node)) {
                found.add(node);
                open.addAll(inputs.apply(node));
            }
        }
        return found.stream();
    }
}
