package dev.waterwheel.sql;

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
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Decides whether a change is refused, which ways its owner has, and which state each operator takes on the chosen way. */
final class Verdict {
    private static final int ID_LENGTH = 12;

    final Matching matching;
    final Rules rules;
    final List<Doubt> doubts;

    /** Names this change of this state. */
    final String id;

    /** The new operators that give up their state if the owner chooses {@link Consent#EMPTY}. */
    final Set<Plan.Operator> emptied = new LinkedHashSet<>();

    /** Whether the owner can choose {@link Consent#KEEP}. */
    final boolean keepable;

    /** The way of {@link Consent} that is taken; empty: none. */
    final String accepted;

    /** For operators of the new plan, the old one whose state they take on that way. */
    final Map<Plan.Operator, Plan.Operator> predecessors;

    private final List<Plan.Step> steps;
    private final Set<String> losingTables;
    private final Map<Plan.Operator, Plan.Operator> substitutes = new HashMap<>();

    /** Takes why Flink cannot read the state of some new operators. */
    Verdict(Matching matching, boolean edited, Map<Plan.Operator, String> unreadable, Consent consent) {
        this.matching = matching;
        steps = matching.after.steps;
        rules = new Rules(matching, edited);
        doubts = new ArrayList<>(rules.doubts);
        unreadable.forEach((now, reason) -> doubts.add(new Doubt(now, reason, Doubt.Kind.UNREADABLE)));
        losingTables = matching.losses.stream().map(loss -> loss.table).collect(Collectors.toSet());
        id = Plan.digest(editionOf(matching.before), matching.after.fingerprint).substring(0, ID_LENGTH);

        Set<Integer> seeds = newSteps();
        doubts.stream().filter(doubt -> doubt.step >= 0).forEach(doubt -> seeds.add(doubt.step));
        emptied.addAll(operatorsOf(withNeighbours(seeds)));
        doubts.stream().filter(doubt -> doubt.operator != null).forEach(doubt -> emptied.add(doubt.operator));
        keepable = findSubstitutes()
                && doubts.stream().noneMatch(doubt -> doubt.kind == Doubt.Kind.UNREADABLE)
                && !(emptied.isEmpty() && substitutes.isEmpty());

        accepted = choose(consent);
        predecessors = new HashMap<>(matching.predecessors);
        if (accepted.equals(Consent.KEEP)) {
            predecessors.putAll(substitutes);
        } else if (!accepted.isEmpty()) {
            predecessors.keySet().removeAll(emptied);
        }
    }

    boolean isProven() {
        return doubts.isEmpty() && matching.losses.isEmpty();
    }

    boolean refuses() {
        return !isProven() && accepted.isEmpty();
    }

    /** Writes into the new plan what later verdicts have to know of this one. Call it once. */
    void record() {
        matching.after.edition = edition();
        predecessors.forEach((now, old) -> {
            if (now.stateful && now.step >= 0 && old.step >= 0) {
                Plan.Step is = steps.get(now.step);
                Plan.Step was = matching.before.steps.get(old.step);
                is.filters.replaceAll(
                        (column, digest) -> Rules.hasOneFilter(column, was, is) ? digest : Rules.MIXED + digest);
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
                : Plan.digest(before, id);
    }

    private static String editionOf(Plan plan) {
        return plan.edition.isEmpty() ? plan.script : plan.edition;
    }

    private String choose(Consent consent) {
        if (isProven()) {
            return "";
        }
        boolean offered = consent.way.equals(Consent.EMPTY) || consent.way.equals(Consent.KEEP) && keepable;
        if (consent.change.equals(id) && offered) {
            return consent.way;
        }
        return consent.allowLoss && followsFromLosses() ? Consent.ALLOW_LOSS : "";
    }

    /** A standing consent covers state that cannot be taken, and what has to start empty with it in the same statements. */
    private boolean followsFromLosses() {
        Set<Integer> replacing = newSteps();
        replacing.removeIf(number -> !losingTables.containsAll(steps.get(number).tables));
        Set<Integer> affected = withNeighbours(replacing);
        return doubts.stream().allMatch(doubt -> affected.contains(doubt.step))
                && emptied.stream().allMatch(now -> losingTables.containsAll(now.feeds.keySet()));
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
                    && Rules.survivesChangeOfTtl(
                            matching.before.steps.get(old.step), steps.get(now.step), matching.after.flinkVersion)) {
                substitutes.put(now, old);
            } else if (!matching.isRemoved(old, loss.table)) {
                return false;
            }
        }
        return true;
    }
}
