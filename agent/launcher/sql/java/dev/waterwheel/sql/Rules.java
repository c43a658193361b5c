package dev.waterwheel.sql;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Proves that the state which {@link Matching} has paired still gives right results, or says why that is not proven. Two things
 * must hold. Each step's premises stay. And a step that is told to take a row back has seen that row.
 */
final class Rules {
    /** Begins the digest of the filters on a column, if a step's state has rows that passed other ones. */
    static final String MIXED = "mixed:";

    private static final String BROKERS = Premise.OPTION.key(SourceOptions.BROKERS);

    private static final Set<String> MIGRATE_TTL =
            Set.of("GroupAggregate", "GlobalGroupAggregate", "Join", "Deduplicate", "ChangelogNormalize");

    /** These name the data itself, not the way to it. */
    private static final Set<String> NAMES_OF_DATA =
            Set.of(Premise.OPTION.key("topic-pattern"), Premise.OPTION.key("table"));

    final List<Doubt> doubts = new ArrayList<>();

    /** What stays open although the state is kept, by the number of the step. */
    final Map<Integer, Set<String>> notKnown = new TreeMap<>();

    /** For each new step, the old one whose state it takes; null: none. */
    final List<Plan.Step> predecessors;

    private final Matching matching;
    private final List<Plan.Step> steps;
    private final boolean edited;

    /** Without an edit, the job is only restarted, rescaled or moved: its SQL, its plain variables and its settings are the same. */
    Rules(Matching matching, boolean edited) {
        this.matching = matching;
        this.edited = edited;
        steps = matching.after.steps;
        predecessors =
                IntStream.range(0, steps.size()).mapToObj(matching::predecessor).collect(Collectors.toList());
        matching.after.operators.stream()
                .filter(now -> now.stateful && matching.predecessors.containsKey(now))
                .forEach(now -> judgeOrigin(now, matching.predecessors.get(now)));
        IntStream.range(0, steps.size())
                .filter(number -> !steps.get(number).sink)
                .forEach(this::judgeOperator);
        matching.after.inserts.keySet().forEach(this::judgeSinks);
    }

    /** Since 2.2, Flink can add time stamps to state and remove them. It fails where the values are lists, as those of a top-N are. */
    static boolean survivesChangeOfTtl(Plan.Step old, Plan.Step now, String flinkVersion) {
        boolean migrates = !flinkVersion.matches("(1|2\\.[01])\\..*") && MIGRATE_TTL.contains(now.label);
        return migrates || Objects.equals(old.premises.get(Premise.TTL.key()), now.premises.get(Premise.TTL.key()));
    }

    /** Whether all rows in the state that a step takes have passed the filters that it has on a column. */
    static boolean hasOneFilter(String column, Plan.Step old, Plan.Step now) {
        return Objects.equals(old.filters.get(column), now.filters.get(column));
    }

    /** What the premises cannot show: the plans were made by different runners or Flinks. */
    private void judgeOrigin(Plan.Operator now, Plan.Operator old) {
        if (now.step >= 0 && filtersOnlySinceTheUpgrade(steps.get(now.step))) {
            doubts.add(new Doubt(
                    now,
                    "which holds all rows in Flink 1, and in Flink 2 only those that pass the filter",
                    Doubt.Kind.MEANING));
        } else if (edited && now.step < 0) {
            doubts.add(
                    new Doubt(now, "for whose statement no rule says which edits keep its state", Doubt.Kind.MEANING));
        } else if (edited && old.step < 0) {
            doubts.add(new Doubt(
                    now,
                    "whose state an older agent saved without the facts to judge this edit "
                            + "(one start with the statements that wrote it adds them)",
                    Doubt.Kind.MEANING));
        }
    }

    private void judgeOperator(int number) {
        Plan.Step old = predecessors.get(number);
        if (old == null) {
            if (getsChangesOfOldRows(steps.get(number))) {
                doubt(
                        number,
                        "which would start empty, and then be told to take back rows that it has never seen",
                        Doubt.Kind.NEIGHBOUR);
            }
            return;
        }
        comparePremises(number, old);
        if (!hasTheSameNeighbours(steps.get(number), old)) {
            doubt(
                    number,
                    "whose changing rows would come from other state than the rows that it holds",
                    Doubt.Kind.NEIGHBOUR);
        }
    }

    /** Several statements can write one table. Each that continues from state must be like one of the old ones. */
    private void judgeSinks(String table) {
        boolean losesState = matching.losses.stream().anyMatch(loss -> loss.table.equals(table));
        List<Plan.Step> free = matching.before.steps.stream()
                .filter(old -> !losesState && old.sink && old.tables.contains(table) && !old.premises.isEmpty())
                .collect(Collectors.toList());
        List<Integer> changed = new ArrayList<>();
        for (int number = 0; number < steps.size(); number++) {
            Plan.Step now = steps.get(number);
            boolean continues = getsChangesOfOldRows(now) || predecessors.get(number) != null;
            if (now.sink && now.tables.contains(table) && continues) {
                Plan.Step same = free.stream()
                        .filter(old -> differences(old, now).isEmpty() && hasTheSameNeighbours(now, old))
                        .findFirst()
                        .orElse(null);
                if (free.remove(same)) {
                    comparePremises(number, same);
                } else {
                    changed.add(number);
                }
            }
        }
        for (int number : changed) {
            if (!free.isEmpty()) {
                Plan.Step old = free.remove(0);
                comparePremises(number, old);
                if (!hasTheSameNeighbours(steps.get(number), old)) {
                    doubt(
                            number,
                            "whose changing rows would come from other state than the rows that it has written",
                            Doubt.Kind.NEIGHBOUR);
                }
            } else if (!steps.get(number).takesAnyChange && !isStandIn(steps.get(number))) {
                doubt(number, "which would be told to take back rows that it has never written", Doubt.Kind.NEIGHBOUR);
            }
        }
    }

    private boolean getsChangesOfOldRows(Plan.Step step) {
        return step.changesFrom.stream().flatMap(Set::stream).anyMatch(number -> predecessors.get(number) != null);
    }

    private boolean hasTheSameNeighbours(Plan.Step now, Plan.Step old) {
        List<Set<Plan.Step>> was = old.changesFrom.stream()
                .map(input -> input.stream().map(matching.before.steps::get).collect(Collectors.toSet()))
                .collect(Collectors.toList());
        List<Set<Plan.Step>> is = now.changesFrom.stream()
                .map(input -> input.stream().map(predecessors::get).collect(Collectors.toSet()))
                .collect(Collectors.toList());
        return was.equals(is);
    }

    private boolean isStandIn(Plan.Step step) {
        return step.sink
                && step.tables.stream()
                        .map(matching.after.inserts::get)
                        .anyMatch(inserts -> inserts != null && inserts.standIn);
    }

    /** The keys of the premises that differ. */
    private List<String> differences(Plan.Step old, Plan.Step now) {
        Set<String> keys = new TreeSet<>(old.premises.keySet());
        keys.addAll(now.premises.keySet());
        keys.removeIf(key -> Objects.equals(old.premises.get(key), now.premises.get(key)) || mayDiffer(key, old, now));
        return new ArrayList<>(keys);
    }

    private boolean mayDiffer(String key, Plan.Step old, Plan.Step now) {
        Premise premise = Premise.of(key);
        if (premise == null) {
            return true;
        }
        if (premise.isOptional()) {
            return !old.premises.containsKey(key) || !now.premises.containsKey(key);
        }
        if (premise.followsFromStatements() && matching.before.resolved.equals(matching.after.resolved)) {
            return true;
        }
        switch (premise) {
            case TTL:
                return isStandIn(now) || survivesChangeOfTtl(old, now, matching.after.flinkVersion);
            case CONSTANT: // the statement uses a column in another way, and all rows in the state have passed today's
                // filter
                return now.filters.containsKey(Premise.subject(key)) && hasOneFilter(Premise.subject(key), old, now);
            case OUTPUT:
                return isStandIn(now);
            case CHANGES:
                return filtersOnlySinceTheUpgrade(now); // which has a reason of its own
            default:
                return false;
        }
    }

    /** A plan of Flink 1 that is rebuilt on Flink 2 does not show this difference, so the versions decide. */
    private boolean filtersOnlySinceTheUpgrade(Plan.Step now) {
        return matching.before.flinkVersion.startsWith("1.")
                && Steps.FILTERED.equals(now.premises.get(Premise.CHANGES.key()));
    }

    private void comparePremises(int number, Plan.Step old) {
        Plan.Step now = steps.get(number);
        for (String key : differences(old, now)) {
            Premise premise = Premise.of(key);
            if (key.equals(BROKERS) && old.kafka != null && now.kafka != null) {
                compareKafka(number, old.kafka, now.kafka);
            } else if (premise == Premise.OPTION && !edited && !NAMES_OF_DATA.contains(key)) {
                // A Secret or a cluster has its own way to the data, and a restart or a failover must not wait for a
                // person.
                open(
                        number,
                        "whether " + now.label + " reads the same data with its new '" + Premise.subject(key) + "'");
            } else {
                doubt(number, premise.reason(key), premise == Premise.TTL ? Doubt.Kind.UNREADABLE : Doubt.Kind.MEANING);
            }
        }
        now.premises.keySet().stream()
                .filter(key -> edited && Premise.of(key) == Premise.FUNCTION)
                .forEach(key ->
                        open(number, "whether the code of the function " + Premise.subject(key) + " is the same"));
    }

    /** Images of Kafka come with a fixed id for the cluster, so only the ids of topics prove that two addresses are one Kafka. */
    private void compareKafka(int number, KafkaIdentity old, KafkaIdentity now) {
        Set<String> common = new HashSet<>(old.topics.keySet());
        common.retainAll(now.topics.keySet());
        boolean otherTopics =
                common.stream().anyMatch(topic -> !old.topics.get(topic).equals(now.topics.get(topic)));
        if (otherTopics || !Objects.equals(old.cluster, now.cluster)) {
            doubt(
                    number,
                    "whose position belongs to another Kafka than the one at '" + SourceOptions.BROKERS + "'",
                    Doubt.Kind.MEANING);
        } else if (Collections.disjoint(old.topics.keySet(), now.topics.keySet()) && edited) {
            doubt(number, Premise.OPTION.reason(BROKERS), Doubt.Kind.MEANING);
        }
    }

    private void doubt(int step, String reason, Doubt.Kind kind) {
        doubts.add(new Doubt(step, steps.get(step), reason, kind));
    }

    private void open(int step, String question) {
        notKnown.computeIfAbsent(step, number -> new TreeSet<>()).add(question);
    }
}
