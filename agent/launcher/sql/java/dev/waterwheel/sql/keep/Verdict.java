package dev.waterwheel.sql.keep;

import dev.waterwheel.sql.plan.Doubt;
import dev.waterwheel.sql.plan.Likeness;
import dev.waterwheel.sql.plan.Matching;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.Premises;
import dev.waterwheel.sql.replay.WrittenTables;
import dev.waterwheel.sql.script.Digests;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Decides whether a change is refused, which ways its owner has, and which state each operator takes on the chosen way. */
public final class Verdict {
    private static final int ID_LENGTH = 12;
    private static final int REMEMBERED_REQUESTS = 50;

    public final Matching matching;
    public final Premises premises;
    public final Differences differences;
    public final WrittenTables written;
    final List<Doubt> doubts;

    /** Names this change of this state. */
    public final String id;

    /** The new operators that give up their state if the owner chooses {@link Consent#EMPTY}. */
    final Set<Plan.Operator> emptied = new LinkedHashSet<>();

    /** Whether the owner can choose {@link Consent#KEEP}. */
    final boolean keepable;

    /** Of what is refused; otherwise of what is right only from some edit on, or else of all. Null: none was {@link #offer}ed. */
    public Replay replay;

    /** The owner asks for a replay that has not begun yet. */
    public final boolean requested;

    /** The way of {@link Consent} that is taken; empty: none. */
    public String accepted;

    /** For operators of the new plan, the old one whose state they take on that way. */
    public final Map<Plan.Operator, Plan.Operator> predecessors;

    private final List<Plan.Step> steps;
    private final Set<String> losingTables;
    private final Consent consent;
    private final Map<Plan.Operator, Plan.Operator> substitutes = new HashMap<>();

    /** Takes why Flink cannot read the state of some new operators. */
    public Verdict(Matching matching, Likeness likeness, Map<Plan.Operator, String> unreadable, Consent consent) {
        this.matching = matching;
        steps = matching.after.steps;
        this.consent = consent;
        differences = new Differences(matching, likeness);
        written = new WrittenTables(matching, differences.leftKeys);
        premises = new Premises(matching, likeness.edited);
        doubts = new ArrayList<>(differences.doubts);
        doubts.addAll(premises.doubts);
        unreadable.forEach((now, reason) -> doubts.add(new Doubt(now, reason, Doubt.Kind.UNREADABLE)));
        losingTables = matching.losses.stream().map(loss -> loss.table).collect(Collectors.toSet());
        id = Digests.digest(editionOf(matching.before), matching.after.fingerprint)
                .substring(0, ID_LENGTH);

        Set<Integer> seeds = newSteps();
        doubts.stream().filter(doubt -> doubt.step >= 0).forEach(doubt -> seeds.add(doubt.step));
        emptied.addAll(operatorsOf(withNeighbours(seeds)));
        doubts.stream().filter(doubt -> doubt.operator != null).forEach(doubt -> emptied.add(doubt.operator));
        keepable = findSubstitutes()
                && doubts.stream().noneMatch(doubt -> doubt.kind == Doubt.Kind.UNREADABLE)
                && !(emptied.isEmpty() && substitutes.isEmpty());

        requested = consent.requested
                && !matching.before.operators.isEmpty()
                && !matching.before.replays.contains(consent.change);
        accepted = choose();
        predecessors = new HashMap<>(matching.predecessors);
        if (accepted.equals(Consent.KEEP)) {
            predecessors.putAll(substitutes);
        } else if (!accepted.isEmpty()) {
            predecessors.keySet().removeAll(emptied);
        }
    }

    /** Proving a replay asks the sources, and a start does that only if the answer can matter. */
    public boolean needsReplay(boolean checking) {
        return asksForReplay() || (checking ? !isProven() || !partial().isEmpty() : refuses());
    }

    private boolean asksForReplay() {
        return isProven() ? requested : consent.way.equals(Consent.REPLAY) && consent.change.equals(id);
    }

    /** Adds a replay to the ways, and takes it if the owner has asked for it and allows what it loses. */
    public void offer(Replay offered) {
        replay = offered;
        if (!asksForReplay()) {
            return;
        }
        accepted = offered.isAllowed() ? Consent.REPLAY : ""; // and no standing consent empties the state in its place
        if (offered.isAllowed()) {
            offered.verdict.take(offered);
        }
    }

    private void take(Replay taken) {
        replay = taken;
        accepted = Consent.REPLAY;
        predecessors.clear();
        predecessors.putAll(matching.predecessors);
        predecessors.keySet().removeIf(replay::empties);
        doubts.forEach(doubt -> predecessors.remove(doubt.operator));
    }

    /** The verdict on the plan that runs. */
    public Verdict taken() {
        return accepted.equals(Consent.REPLAY) ? replay.verdict : this;
    }

    public boolean isProven() {
        return doubts.isEmpty() && matching.losses.isEmpty();
    }

    public boolean refuses() {
        return !isProven() && accepted.isEmpty();
    }

    public Set<String> refusedTables() {
        Set<String> tables = new TreeSet<>(losingTables);
        doubts.forEach(doubt -> tables.addAll(doubt.tables));
        return tables;
    }

    /** The tables that are right only from this edit on, or from an earlier one, unless they are replayed. */
    public Set<String> partial() {
        Set<String> tables = new TreeSet<>(matching.before.partial);
        tables.addAll(differences.fromNowOn.keySet());
        tables.retainAll(matching.after.inserts.keySet());
        return tables;
    }

    /** What tables lack since an earlier replay. That passes with the state, also to another table. */
    Map<String, String> lacks() {
        Map<String, String> lacks = new TreeMap<>();
        matching.predecessors.forEach((now, old) -> old.feeds.keySet().stream()
                .filter(table -> matching.before.lacks.containsKey(table) && !matching.after.inserts.containsKey(table))
                .forEach(gone ->
                        now.feeds.keySet().forEach(table -> lacks.put(table, matching.before.lacks.get(gone)))));
        lacks.keySet().removeAll(matching.before.inserts.keySet());
        lacks.putAll(matching.before.lacks);
        lacks.keySet().retainAll(matching.after.inserts.keySet());
        return lacks;
    }

    /** Writes into the new plan what later verdicts have to know of this one. Call it once. */
    public void record() {
        Plan plan = matching.after;
        plan.edition = edition();
        plan.refiltered = differences.refiltered;
        plan.partial = partial();
        plan.leftKeys = written.leftKeys;
        plan.lacks = lacks();
        plan.replays = new ArrayList<>(matching.before.replays);
        if (accepted.equals(Consent.REPLAY)) {
            plan.refiltered.keySet().removeAll(replay.tables);
            plan.partial.removeAll(replay.tables);
            replay.tables.forEach(
                    table -> plan.lacks.put(table, replay.proofOf(table).lost()));
            plan.lacks.values().removeIf(String::isEmpty);
        } else if (!accepted.isEmpty()) {
            plan.partial.addAll(refusedTables());
            emptied.forEach(now -> plan.partial.addAll(accepted.equals(Consent.KEEP) ? Set.of() : now.feeds.keySet()));
        }
        boolean usesTheRequest = isProven() || !requested || accepted.equals(Consent.REPLAY);
        if (consent.requested && !plan.replays.contains(consent.change) && usesTheRequest) {
            plan.replays.add(consent.change);
            plan.replays =
                    plan.replays.subList(Math.max(0, plan.replays.size() - REMEMBERED_REQUESTS), plan.replays.size());
        }
        predecessors.forEach((now, old) -> {
            if (now.stateful && now.step >= 0 && old.step >= 0) {
                steps.get(now.step).replay = matching.before.steps.get(old.step).replay;
            }
        });
    }

    private String edition() {
        String before = editionOf(matching.before);
        if (before.isEmpty() || matching.before.fingerprint.isEmpty() && isProven()) {
            return matching.after.fingerprint;
        }
        return isProven() && matching.before.fingerprint.equals(matching.after.fingerprint)
                ? before
                : Digests.digest(before, id);
    }

    private static String editionOf(Plan plan) {
        return plan.edition.isEmpty() ? plan.script : plan.edition;
    }

    private String choose() {
        if (isProven()) {
            return "";
        }
        boolean offered = ways().contains(consent.way);
        if (consent.change.equals(id) && offered) {
            return consent.way;
        }
        return consent.allowLoss && followsFromLosses() ? Consent.ALLOW_LOSS : "";
    }

    /** The ways to allow a refused change, the best first. A replay that loses history is not among them. */
    List<String> ways() {
        boolean isExact =
                replay != null && replay.isPossible() && replay.losing().isEmpty();
        List<String> ways = new ArrayList<>(isExact ? List.of(Consent.REPLAY) : List.of());
        ways.add(Consent.EMPTY);
        ways.addAll(keepable ? List.of(Consent.KEEP) : List.of());
        return ways;
    }

    /** A standing consent covers state that cannot be taken, and what has to start empty with it in the same statements. */
    private boolean followsFromLosses() {
        Set<Integer> replacing = newSteps();
        replacing.removeIf(number -> !losingTables.containsAll(steps.get(number).tables));
        Set<Integer> affected = withNeighbours(replacing);
        return doubts.stream().allMatch(doubt -> affected.contains(doubt.step) || isOfALosingSink(doubt))
                && emptied.stream().allMatch(now -> losingTables.containsAll(now.feeds.keySet()));
    }

    private boolean isOfALosingSink(Doubt doubt) {
        return doubt.step >= 0 && steps.get(doubt.step).sink && losingTables.containsAll(doubt.tables);
    }

    private Set<Integer> newSteps() {
        Set<Integer> kept = matching.predecessors.keySet().stream()
                .filter(now -> now.stateful)
                .map(now -> now.step)
                .collect(Collectors.toSet());
        return IntStream.range(0, steps.size())
                .filter(number -> !steps.get(number).sink && !kept.contains(number))
                .boxed()
                .collect(Collectors.toSet());
    }

    /** Steps that pass changing rows to each other agree only if all of them start empty, or none. */
    private Set<Integer> withNeighbours(Collection<Integer> seeds) {
        Map<Integer, List<Integer>> neighbours = new HashMap<>();
        for (int number = 0; number < steps.size(); number++) {
            for (Set<Integer> input : steps.get(number).changesFrom) {
                for (int from : input) {
                    neighbours.computeIfAbsent(number, n -> new ArrayList<>()).add(from);
                    neighbours.computeIfAbsent(from, n -> new ArrayList<>()).add(number);
                }
            }
        }
        Set<Integer> found = new HashSet<>(seeds);
        Deque<Integer> open = new ArrayDeque<>(seeds);
        while (!open.isEmpty()) {
            neighbours.getOrDefault(open.pop(), List.of()).stream()
                    .filter(found::add)
                    .forEach(open::push);
        }
        return found;
    }

    /** Those that would take state. A sink keeps its files and transactions. */
    private List<Plan.Operator> operatorsOf(Set<Integer> numbers) {
        return matching.after.operators.stream()
                .filter(now -> numbers.contains(now.step) && matching.predecessors.containsKey(now))
                .filter(now -> now.stateful || !now.sink)
                .collect(Collectors.toList());
    }

    /** Reports whether all state that would be lost has an operator that Flink can restore it into, or was removed on purpose. */
    private boolean findSubstitutes() {
        for (Matching.Loss loss : matching.losses) {
            Plan.Operator old = loss.operator;
            if (old == null) {
                return false;
            }
            Plan.Operator now = matching.substitute(old).orElse(null);
            if (now != null
                    && Premises.survivesChangeOfTtl(
                            matching.before.steps.get(old.step), steps.get(now.step), matching.after.flinkVersion)) {
                substitutes.put(now, old);
            } else if (!matching.isRemoved(old, loss.table)) {
                return false;
            }
        }
        return true;
    }
}
