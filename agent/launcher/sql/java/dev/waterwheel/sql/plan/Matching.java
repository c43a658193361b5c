package dev.waterwheel.sql.plan;

import dev.waterwheel.sql.connectors.Connectors;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.flink.runtime.checkpoint.OperatorState;

/** Decides which operator of a new plan takes which state. Where two could, neither does. */
public final class Matching {
    public final Plan before;
    public final Plan after;

    /** For operators of the new plan, the old one whose state they take. */
    public final Map<Plan.Operator, Plan.Operator> predecessors = new HashMap<>();

    public final List<Loss> losses = new ArrayList<>();

    private final Map<Plan.Operator, Plan.Operator> successors = new HashMap<>();
    private final Map<String, List<Plan.Operator>> byRole;
    public final Snapshot snapshot;

    /** State that the statements for one table no longer have. */
    public static final class Loss {
        /** The table's identity; empty: not known. */
        public final String table;

        /** For people: a clause in the words of SQL. */
        public final String what;

        public final long bytes;

        /** Null: not known. */
        public final Plan.Operator operator;

        Loss(String table, Plan.Operator operator, String what, OperatorState state) {
            this.table = table;
            this.operator = operator;
            this.what = what;
            bytes = state.getStateSize();
        }
    }

    public Matching(Plan before, Plan after, Snapshot snapshot) {
        this.before = before;
        this.after = after;
        this.snapshot = snapshot;
        byRole = after.operators.stream().collect(Collectors.groupingBy(now -> now.role));
        pair(this::alike, false, (old, now) -> old.feeds.equals(now.feeds) && old.exact.equals(now.exact));
        pair(this::alike, true, (old, now) -> sameStatement(old, now) && old.filters.equals(now.filters));
        pair(this::alike, true, Matching::sameStatement);
        // The same query writes another table.
        pair(this::alike, true, (old, now) -> old.filters.equals(now.filters) && Collections.disjoint(old.feeds.keySet(), after.inserts.keySet()));
        if (before.script.equals(after.script)) {
            // Another version of Flink or of a connector has other names for the same things.
            boolean upgraded = !before.flinkVersion.equals(after.flinkVersion);
            BiPredicate<Plan.Operator, Plan.Operator> same =
                    (old, now) -> old.feeds.equals(now.feeds) && (old.meaning.equals(now.meaning) || upgraded && old.label.equals(now.label) && holdsTheSame(old, now));
            pair(old -> after.operators, true, same.and((old, now) -> old.position.equals(now.position)));
            pair(old -> after.operators, true, same.and((old, now) -> old.role.equals(now.role)));
        }
        Map<String, Plan.Operator> byId = before.operators.stream().collect(Collectors.toMap(old -> old.id, old -> old));
        snapshot.operators.forEach((id, state) -> {
            Plan.Operator old = byId.get(id);
            if (old == null && snapshot.hasState(id)) {
                losses.add(new Loss("", null, "operator " + id + ", for which the snapshot has no plan", state));
            } else if (snapshot.hasState(id)) {
                old.feeds.keySet().forEach(table -> whyLost(old, table).ifPresent(why -> losses.add(new Loss(table, old, String.format(why, SqlWords.of(old.label)), state))));
            }
        });
    }

    /** Whether the state that a new source takes shows no row as read. The start judges an expected snapshot again. */
    public boolean takesNoPosition(Plan.Operator source) {
        OperatorState saved = snapshot.operators.get(predecessors.get(source).id);
        Map<String, String> options = after.steps.get(source.step).options;
        return snapshot.isExpected
                || saved != null && options != null && Connectors.findSource(Connectors.nameIn(options)).hasReadNothing(saved);
    }

    /** An older plan does not tell. */
    private boolean holdsTheSame(Plan.Operator old, Plan.Operator now) {
        if (old.step < 0 || now.step < 0 || !now.stateful) {
            return true;
        }
        Plan.Step was = before.steps.get(old.step);
        Plan.Step is = after.steps.get(now.step);
        return Objects.equals(was.shape, is.shape) && was.fields.equals(is.fields);
    }

    /** The old step whose state a new one takes; null: it starts empty, or the old plan has no steps. */
    public Plan.Step predecessor(int step) {
        return after.operators.stream().filter(now -> now.step == step && now.stateful).map(predecessors::get)
                .filter(old -> old != null && old.step >= 0).map(old -> before.steps.get(old.step)).findFirst().orElse(null);
    }

    /** Whether an old operator's statement, or its part of the statement, was removed. */
    public boolean isRemoved(Plan.Operator old, String table) {
        return after.operators.stream().noneMatch(now -> now.label.equals(old.label) && now.feeds.containsKey(table));
    }

    /** The new operator that Flink could restore an old one's state into, although it means something else there. */
    public Optional<Plan.Operator> substitute(Plan.Operator old) {
        List<Plan.Operator> candidates = after.operators.stream().filter(now -> canSubstitute(old, now)).collect(Collectors.toList());
        boolean unique = candidates.size() == 1 && before.operators.stream().filter(other -> canSubstitute(other, candidates.get(0))).count() == 1;
        return unique ? Optional.of(candidates.get(0)) : Optional.empty();
    }

    private boolean canSubstitute(Plan.Operator old, Plan.Operator now) {
        boolean free = !successors.containsKey(old) && !predecessors.containsKey(now);
        if (!free || old.step < 0 || now.step < 0 || !old.role.equals(now.role) || !sameStatement(old, now)) {
            return false;
        }
        String shape = after.steps.get(now.step).shape;
        return shape != null && shape.equals(before.steps.get(old.step).shape) && (now.stateful || !now.sink);
    }

    private List<Plan.Operator> alike(Plan.Operator old) {
        return byRole.getOrDefault(old.role, List.of()).stream().filter(now -> meanTheSame(old.meaning, now.meaning)).collect(Collectors.toList());
    }

    /** Whether an old and a new digest are equal, or are of two spellings of one thing. */
    boolean meanTheSame(String old, String now) {
        return old.equals(now) || before.spellings.containsKey(old) && before.spellings.get(old).equals(after.spellings.get(now));
    }

    private static boolean sameStatement(Plan.Operator old, Plan.Operator now) {
        return !Collections.disjoint(old.feeds.keySet(), now.feeds.keySet());
    }

    /** Pairs operators that are still free and fit. With unique, neither of the two may fit another one. */
    private void pair(Function<Plan.Operator, List<Plan.Operator>> candidates, boolean unique, BiPredicate<Plan.Operator, Plan.Operator> fit) {
        Map<Plan.Operator, List<Plan.Operator>> fitting = new LinkedHashMap<>();
        Map<Plan.Operator, Integer> wanted = new HashMap<>();
        for (Plan.Operator old : before.operators) {
            for (Plan.Operator now : successors.containsKey(old) ? List.<Plan.Operator>of() : candidates.apply(old)) {
                boolean readsOn = now.locations.containsAll(old.locations) && (now.sink || now.reader == old.reader);
                if (!predecessors.containsKey(now) && readsOn && fit.test(old, now)) {
                    fitting.computeIfAbsent(old, operator -> new ArrayList<>()).add(now);
                    wanted.merge(now, 1, Integer::sum);
                }
            }
        }
        fitting.forEach((old, all) -> all.stream()
                .filter(now -> unique ? all.size() == 1 && wanted.get(now) == 1 : !predecessors.containsKey(now))
                .findFirst()
                .ifPresent(now -> {
                    successors.put(old, now);
                    predecessors.put(now, old);
                }));
    }

    /** Why the statements for a table lose the state of an operator, as a format for its name; empty: they do not. */
    private Optional<String> whyLost(Plan.Operator old, String table) {
        Plan.Operator now = successors.get(old);
        Plan.Inserts inserts = after.inserts.get(table);
        if (inserts == null) {
            return Optional.ofNullable(now == null ? "the statement is removed, so nothing takes the state of %s" : null);
        }
        if (old.sink && inserts.standIn) {
            return Optional.empty();
        }
        List<Plan.Operator> others = alike(old).stream().filter(other -> other != now && other.feeds.containsKey(table)).collect(Collectors.toList());
        // Flink can split an operator over a spelling, and then give the twin a meaning that is not known to be the same.
        boolean emptyTwin = byRole.getOrDefault(old.role, List.of()).stream()
                .anyMatch(other -> other.label.equals(old.label) && other.feeds.containsKey(table) && !predecessors.containsKey(other));
        if (now != null && now.feeds.containsKey(table) && !(emptyTwin && now.feeds.get(table) < old.feeds.get(table))) {
            return Optional.empty();
        }
        if (others.isEmpty()) {
            return Optional.of(isRemoved(old, table) ? "%s is removed, so nothing takes its state" : "the saved state of %s does not fit the new query");
        }
        if (others.stream().noneMatch(other -> other.locations.containsAll(old.locations))) {
            return Optional.of("%s gets another topic, path or table");
        }
        return Optional.of(emptyTwin ? "Flink would split %s, or its state fits several parts of the query" : "%s is removed, or Flink would merge it with another");
    }
}
