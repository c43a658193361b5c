package dev.waterwheel.sql.plan;

import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.Identity;
import dev.waterwheel.sql.connectors.OptionRole;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The second condition for keeping state, which only the optimized plan shows. Each pair of {@link Matching} has the same
 * premises, and a step that is told to take a row back has seen that row.
 */
public final class Premises {
    /** The keys of {@link Plan.Step#premises}. Whether a normalizer has a filter, and what a deduplication sends. */
    static final String CHANGES = "changes";
    /** The filters on rows that can be updated or deleted. */
    public static final String FILTER = "filter";
    /** Whether entries of the state have a time stamp. */
    public static final String TTL = "ttl";

    /** The key of an option with an address follows it. */
    public static final String OPTION = "option:";

    /** The value of {@link #CHANGES} for a normalizer that has a filter. */
    static final String FILTERED = "filtered";

    private static final Set<String> MIGRATE_TTL =
            Set.of("GroupAggregate", "GlobalGroupAggregate", "Join", "Deduplicate", "ChangelogNormalize");

    public final List<Doubt> doubts = new ArrayList<>();

    /** The sources whose address has changed without an edit, and whose system has not told its ids, each with that option. */
    public final Map<Plan.Step, String> unproven = new LinkedHashMap<>();

    /** For each new step, the old one whose state it takes; null: none. */
    private final List<Plan.Step> predecessors;

    private final Matching matching;
    private final List<Plan.Step> steps;
    private final boolean edited;

    public Premises(Matching matching, boolean edited) {
        this.matching = matching;
        this.edited = edited;
        steps = matching.after.steps;
        predecessors =
                IntStream.range(0, steps.size()).mapToObj(matching::predecessor).collect(Collectors.toList());
        matching.predecessors.keySet().stream()
                .filter(now -> now.stateful && now.step >= 0 && filtersOnlySinceTheUpgrade(steps.get(now.step)))
                .forEach(now -> doubts.add(new Doubt(
                        now,
                        "which holds all rows in Flink 1, and in Flink 2 only those that pass the filter",
                        Doubt.Kind.MEANING)));
        IntStream.range(0, steps.size())
                .filter(number -> !steps.get(number).sink)
                .forEach(this::judgeOperator);
        matching.after.inserts.keySet().forEach(this::judgeSinks);
    }

    /** Since 2.2, Flink can add time stamps to state and remove them. It fails where the values are lists, as those of a top-N are. */
    public static boolean survivesChangeOfTtl(Plan.Step old, Plan.Step now, String flinkVersion) {
        boolean migrates = !flinkVersion.matches("(1|2\\.[01])\\..*") && MIGRATE_TTL.contains(now.label);
        return migrates || Objects.equals(old.premises.get(TTL), now.premises.get(TTL));
    }

    private void judgeOperator(int number) {
        Plan.Step old = predecessors.get(number);
        if (old == null) {
            if (getsChangesOfOldRows(steps.get(number))) {
                doubt(
                        number,
                        "which would start empty, and then be told to take back rows that it has never seen",
                        Doubt.Kind.FOLLOWING);
            }
            return;
        }
        comparePremises(number, old);
        if (!hasTheSameNeighbours(steps.get(number), old)) {
            doubt(
                    number,
                    "whose changing rows would come from other state than the rows that it holds",
                    Doubt.Kind.FOLLOWING);
        }
    }

    /** Several statements can write one table. Each that continues from state must be like one of the old ones. */
    private void judgeSinks(String table) {
        boolean losesState = matching.losses.stream().anyMatch(loss -> loss.table.equals(table));
        List<Plan.Step> free = matching.before.steps.stream()
                .filter(old -> !losesState
                        && old.sink
                        && old.tables.contains(table)
                        && (old.shape != null || old.changesFrom.stream().anyMatch(input -> !input.isEmpty())))
                .collect(Collectors.toList());
        List<Integer> changed = new ArrayList<>();
        for (int number = 0; number < steps.size(); number++) {
            Plan.Step now = steps.get(number);
            boolean continues = getsChangesOfOldRows(now) || predecessors.get(number) != null;
            if (now.sink && now.tables.contains(table) && continues) {
                Plan.Step same = free.stream()
                        .filter(old -> hasTheSameFilters(old, now) && hasTheSameNeighbours(now, old))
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
                            Doubt.Kind.FOLLOWING);
                }
            } else if (!steps.get(number).takesAnyChange && !isStandIn(steps.get(number))) {
                doubt(number, "which would be told to take back rows that it has never written", Doubt.Kind.FOLLOWING);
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

    static boolean differs(String premise, Plan.Step old, Plan.Step now) {
        return !Objects.equals(old.premises.get(premise), now.premises.get(premise));
    }

    /** Their digest is made of the planner's texts, which differ between versions of Flink. */
    private boolean hasTheSameFilters(Plan.Step old, Plan.Step now) {
        boolean onlyUpgraded = !edited && !matching.before.flinkVersion.equals(matching.after.flinkVersion);
        boolean isTheSame =
                matching.meanTheSame(old.premises.getOrDefault(FILTER, ""), now.premises.getOrDefault(FILTER, ""));
        return isTheSame || onlyUpgraded || matching.before.resolved.equals(matching.after.resolved);
    }

    /** A plan of Flink 1 that is rebuilt on Flink 2 does not show this difference, so the versions decide. */
    private boolean filtersOnlySinceTheUpgrade(Plan.Step now) {
        return matching.before.flinkVersion.startsWith("1.") && FILTERED.equals(now.premises.get(CHANGES));
    }

    private void comparePremises(int number, Plan.Step old) {
        Plan.Step now = steps.get(number);
        if (!hasTheSameFilters(old, now)) {
            doubt(
                    number,
                    "whose filter on changing rows differs, so rows would be taken back that never passed it, or be left behind",
                    Doubt.Kind.FOLLOWING);
        }
        if (now.options == null && differs(CHANGES, old, now) && !filtersOnlySinceTheUpgrade(now)) {
            doubt(number, "whose rows now change in another way than those that it has written", Doubt.Kind.MEANING);
        }
        if (!isStandIn(now) && !survivesChangeOfTtl(old, now, matching.after.flinkVersion)) {
            doubt(
                    number,
                    "whose state has a form that this Flink cannot restore when a TTL (table.exec.state.ttl, STATE_TTL) is added or removed",
                    Doubt.Kind.UNREADABLE);
        }
        String key = findAddressKey(now, old);
        if (differs(OPTION + key, old, now)) {
            compareIdentities(number, key, old.identity, now.identity);
        }
    }

    public static boolean haveOneAddress(Plan.Step old, Plan.Step now) {
        return !differs(OPTION + findAddressKey(now, old), old, now);
    }

    /** Returns the key of the option that has the address of these sources, or nothing. */
    public static String findAddressKey(Plan.Step... sources) {
        return Stream.of(sources)
                .flatMap(source -> source.premises.keySet().stream())
                .filter(premise -> premise.startsWith(OPTION))
                .map(premise -> premise.substring(OPTION.length()))
                .filter(OptionRole.ADDRESS::includes)
                .findFirst()
                .orElse("");
    }

    /** Images come with a fixed id for the cluster, so only the ids of parts prove that two addresses are one system. */
    private void compareIdentities(int number, String key, Identity old, Identity now) {
        Set<String> common = new HashSet<>(old == null ? Set.of() : old.parts.keySet());
        common.retainAll(now == null ? Set.of() : now.parts.keySet());
        boolean otherParts =
                common.stream().anyMatch(part -> !old.parts.get(part).equals(now.parts.get(part)));
        if (otherParts || old != null && now != null && !Objects.equals(old.cluster, now.cluster)) {
            doubt(
                    number,
                    "whose position belongs to another "
                            + Connectors.findByAddress(key).title() + " than the one at '" + key + "'",
                    Doubt.Kind.MEANING);
        } else if (common.isEmpty() && edited) {
            doubt(
                    number,
                    "whose position may point into other data, since the option '" + key + "' differs",
                    Doubt.Kind.MEANING);
        } else if (common.isEmpty()) {
            // A Secret or a cluster has its own way to the data, and a restart or a failover must not wait for a
            // person.
            unproven.put(steps.get(number), key);
        }
    }

    private void doubt(int step, String reason, Doubt.Kind kind) {
        doubts.add(new Doubt(step, steps.get(step), reason, kind));
    }
}
