package dev.waterwheel.sql;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** What has to start empty and read again so that some tables get the results of a fresh run, and whether that is possible. */
final class Replay {
    /** These give all their rows again when they start without a position. Kafka does when it is told to. */
    private static final String READ_AGAIN = "kafka|upsert-kafka|filesystem|jdbc|\\w+-cdc";

    /** The identities of the tables that are written again: those asked for, and all that share a source or state with them. */
    final Set<String> tables;
    /** The numbers of the steps that read again. */
    final List<Integer> sources = new ArrayList<>();
    /** Why it is not possible, in a sentence; empty: it is. */
    final String obstacle;

    private final Matching matching;

    /** Where a source has begun to read again. Plans keep it, since the source may not have found its partitions yet. */
    static final class Beginning {
        public String id;
        /** In milliseconds since 1970. */
        public long began;
        /** The time from which it reads; -1: from the first row. */
        public long since = -1;
        /** How many it had to read; -1: not known. */
        public long records = -1;
    }

    Replay(Matching matching, Collection<String> asked) {
        this.matching = matching;
        List<Plan.Step> steps = matching.after.steps;
        tables = new TreeSet<>(asked);
        tables.retainAll(matching.after.inserts.keySet());
        for (int size = 0; size < tables.size(); ) {
            size = tables.size();
            steps.stream().filter(this::includes).forEach(step -> tables.addAll(step.tables));
        }
        for (int number = 0; number < steps.size(); number++) {
            if (steps.get(number).options != null && includes(steps.get(number))) {
                sources.add(number);
            }
        }
        obstacle = findObstacle();
    }

    /** The replay of those of some tables for which one is possible; if there is none, the one with the obstacles. */
    static Replay ofPossible(Matching matching, Collection<String> asked) {
        List<String> possible = asked.stream()
                .filter(table -> new Replay(matching, List.of(table)).isPossible())
                .collect(Collectors.toList());
        return new Replay(matching, possible.isEmpty() ? asked : possible);
    }

    boolean isPossible() {
        return obstacle.isEmpty();
    }

    boolean includes(Plan.Step step) {
        return !Collections.disjoint(step.tables, tables);
    }

    /** A sink keeps its files and transactions. */
    boolean empties(Plan.Operator operator) {
        return !Collections.disjoint(operator.feeds.keySet(), tables) && (operator.stateful || !operator.sink);
    }

    private String findObstacle() {
        if (sources.isEmpty()) {
            return "No statement of this change has a source to read again";
        }
        Set<String> repeating = new LinkedHashSet<>();
        for (Plan.Step sink : matching.after.steps) {
            if (sink.sink
                    && includes(sink)
                    && !sink.replacesRows
                    && !sink.tables.stream().allMatch(this::isNew)) {
                repeating.add(sink.label);
            }
        }
        return sources.stream()
                .map(this::whyNotReadAgain)
                .filter(why -> !why.isEmpty())
                .findFirst()
                .orElse(
                        repeating.isEmpty()
                                ? ""
                                : "A replay would write rows twice: give " + String.join(" and ", repeating)
                                        + " a new table, topic or path");
    }

    /** Whether no old statement has written where a table is. A plan without a tree does not tell. */
    private boolean isNew(String table) {
        String destination = matching.after.inserts.get(table).destination;
        Map<String, Plan.Inserts> old = matching.before.inserts;
        boolean written = destination.isEmpty()
                ? old.containsKey(table)
                : old.values().stream().anyMatch(inserts -> inserts.destination.equals(destination));
        return matching.before.tree != null && !written;
    }

    private String whyNotReadAgain(int number) {
        Plan.Step source = matching.after.steps.get(number);
        String connector = source.options.getOrDefault("connector", "");
        if (connector.endsWith("-cdc")
                && !source.options.getOrDefault("scan.startup.mode", "initial").equalsIgnoreCase("initial")) {
            return "For a replay, " + source.label + " must read its whole table: set 'scan.startup.mode' = 'initial'";
        }
        boolean hasAPosition = matching.predecessors.keySet().stream().anyMatch(now -> now.step == number);
        return connector.matches(READ_AGAIN) || !hasAPosition
                ? ""
                : "A replay is not possible, since " + source.label + " is not known to read its rows again";
    }
}
