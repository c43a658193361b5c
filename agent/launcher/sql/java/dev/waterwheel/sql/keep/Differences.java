package dev.waterwheel.sql.keep;

import dev.waterwheel.sql.plan.Doubt;
import dev.waterwheel.sql.plan.Flow;
import dev.waterwheel.sql.plan.Likeness;
import dev.waterwheel.sql.plan.Matching;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.tree.Comparison;
import dev.waterwheel.sql.tree.Difference;
import dev.waterwheel.sql.tree.OldKeys;
import dev.waterwheel.sql.tree.Tree;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;

/** The first condition for keeping state: a rule claims each difference of the trees. Says which state each other one concerns. */
public final class Differences {
    private static final String START_IS_IGNORED =
            "another 'scan.startup.mode' has no effect, since the source keeps its position (waterwheel seek moves it)";

    final List<Doubt> doubts = new ArrayList<>();
    /** By the identities of tables: what holds only for later rows, and what stays open. */
    final Map<String, Set<String>> fromNowOn = new TreeMap<>();

    final Map<String, Set<String>> notKnown = new TreeMap<>();
    /** The tables whose statements mean something else, and why some can have keys that these no longer write. */
    public final Set<String> edited = new TreeSet<>();

    public final Map<String, OldKeys> leftKeys = new TreeMap<>();

    /** See {@link Comparison#refiltered}. */
    Map<String, Set<String>> refiltered;

    private final Matching matching;
    private final Plan after;

    Differences(Matching matching, Likeness likeness) {
        this.matching = matching;
        after = matching.after;
        refiltered = new TreeMap<>(matching.before.refiltered);
        Comparison comparison = compare(likeness);
        if (comparison == null) {
            doubtAllState(likeness);
            if (likeness.edited && !matching.before.operators.isEmpty()) {
                after.inserts.keySet().forEach(table -> leftKeys.put(table, new OldKeys()));
            }
            return;
        }
        refiltered = comparison.refiltered;
        giveEachCauseOneReason(comparison.differences);
        leftKeys.putAll(comparison.leftKeys);
        for (Difference difference : comparison.differences) {
            String table = difference.insert().table;
            if (difference.meaning != Difference.Meaning.AS_IF) {
                edited.add(table);
            }
            if (difference.meaning == Difference.Meaning.REFUSED) {
                stepsOf(difference).forEach(step -> doubts.add(new Doubt(step, after.steps.get(step), difference)));
            } else if (difference.meaning == Difference.Meaning.FROM_NOW_ON) {
                note(fromNowOn, table, difference.isOfAnIgnoredStart() ? START_IS_IGNORED : difference.text);
            } else if (difference.meaning == Difference.Meaning.NOT_KNOWN) {
                note(notKnown, table, "whether it reads the same data, since " + difference.text);
            }
        }
        for (Tree.Insert insert : likeness.edited ? after.tree.inserts : List.<Tree.Insert>of()) {
            comparison
                    .functionsInState(insert)
                    .forEach(function ->
                            note(notKnown, insert.table, "whether the code of the " + function + " is the same"));
        }
    }

    /** One cause can reach several clauses of a statement. People are told of it once. */
    private static void giveEachCauseOneReason(List<Difference> differences) {
        Map<List<String>, String> reasons = new HashMap<>();
        differences.stream()
                .filter(difference -> difference.meaning == Difference.Meaning.REFUSED)
                .sorted(Comparator.comparingInt(Difference::rank))
                .forEach(difference -> difference.reason = reasons.computeIfAbsent(
                        List.of(difference.insert().table, difference.text), cause -> difference.reason));
    }

    private static void note(Map<String, Set<String>> notes, String table, String text) {
        notes.computeIfAbsent(table, key -> new LinkedHashSet<>()).add(text);
    }

    /** Null: a tree is missing, or has a form that cannot be read. */
    private Comparison compare(Likeness likeness) {
        if (matching.before.tree == null || after.tree == null) {
            return null;
        }
        after.tree.inserts.forEach(this::noteItsState);
        try {
            return new Comparison(
                    matching.before.tree,
                    after.tree,
                    likeness.sameQueries,
                    likeness.edited,
                    matching.before.refiltered);
        } catch (RuntimeException | StackOverflowError e) { // unchanged statements must run all the same
            LoggerFactory.getLogger(Differences.class)
                    .warn("The statements cannot be compared, so no edit is proven", e);
            return null;
        }
    }

    private void noteItsState(Tree.Insert insert) {
        insert.optimized.losesState = matching.losses.stream().anyMatch(loss -> loss.table.equals(insert.table));
        Set<Flow> flows = flowsOf(insert);
        matching.predecessors.forEach((now, old) -> {
            Flow flow = now.stateful && now.step >= 0 ? after.steps.get(now.step).flow : null;
            if (flows.contains(flow) && flow.inputs.isEmpty()) {
                insert.optimized.continuing.add(flow.step.origin);
                if (!matching.takesNoPosition(now)) {
                    insert.optimized.underWay.add(flow.step.origin);
                }
            } else if (flows.contains(flow)) {
                insert.optimized.takesFrom.addAll(old.feeds.keySet());
            }
        });
    }

    private Set<Flow> flowsOf(Tree.Insert insert) {
        return after.sinksOf(insert).stream()
                .flatMap(sink -> sink.upstream.stream())
                .collect(Collectors.toSet());
    }

    private void doubtAllState(Likeness likeness) {
        String reason = matching.before.tree == null && after.tree != null
                ? "whose state was saved by an older agent, without the facts to judge this edit (one start with the statements that wrote it adds them)"
                : "for whose statement no rule says which edits keep its state";
        after.operators.stream()
                .filter(now -> likeness.edited && now.stateful && matching.predecessors.containsKey(now))
                .forEach(now -> doubts.add(new Doubt(now, reason, Doubt.Kind.MEANING)));
    }

    /** The steps whose state a difference can make wrong: each at or behind its place. The sink stands for the rows that it has. */
    private List<Integer> stepsOf(Difference difference) {
        Set<Flow> own = flowsOf(difference.insert());
        Set<String> sources = difference.sources();
        Predicate<Flow> isSource = flow -> flow.inputs.isEmpty() && sources.contains(flow.step.origin);
        Predicate<Flow> isBehind = flow -> !flow.inputs.isEmpty()
                && flow.upstream.stream().anyMatch(isSource)
                && flow.upstream.stream().anyMatch(before -> difference.canBeIn(before.step.kind));
        List<Integer> steps = difference.concernsOnlyTheSink()
                ? List.of()
                : numbersOf(flow ->
                        own.contains(flow) && (difference.concernsAPosition() ? isSource : isBehind).test(flow));
        return steps.isEmpty() ? numbersOf(after.sinksOf(difference.insert())::contains) : steps;
    }

    private List<Integer> numbersOf(Predicate<Flow> wanted) {
        return IntStream.range(0, after.steps.size())
                .filter(number -> wanted.test(after.steps.get(number).flow))
                .boxed()
                .collect(Collectors.toList());
    }
}
