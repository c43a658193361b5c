package dev.waterwheel.sql.keep;

import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.Past;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.planning.Layout;
import dev.waterwheel.sql.planning.Readers;
import dev.waterwheel.sql.replay.ReplayProof;
import dev.waterwheel.sql.replay.Rereading;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Decides which statements start empty and read again, and in which plan the others can keep their state meanwhile. */
public final class Replay {
    /** The identities of the tables that are written again. */
    public final Set<String> tables = new TreeSet<>();

    final Function<Plan.Step, Past> pasts;

    /** Of the plan in which it runs. */
    public final Verdict verdict;

    /** Plain Flink could not take the job's state afterwards. It is found out only where the replay is offered. */
    public boolean blocksExport;

    private final Verdict whole;
    private final Layout layout;
    private final Function<Layout, Verdict> planner;
    private final Consent consent;
    private final Map<Layout, Verdict> planned = new HashMap<>();
    private final Map<String, ReplayProof> proofs = new HashMap<>();
    private final Map<String, String> ownObstacles = new HashMap<>();

    /** Takes the verdict on the edit with its layout. The planner judges the same script with another layout. */
    public Replay(
            Verdict whole,
            Layout layout,
            Consent consent,
            Function<Layout, Verdict> planner,
            Function<Plan.Step, Past> pasts) {
        this.whole = whole;
        this.layout = layout;
        this.planner = planner;
        planned.put(layout, whole);
        this.consent = consent;
        this.pasts = pasts;
        Set<String> wanted = whole.isProven() ? onRequest() : ofRefusal();
        tables.addAll(wanted);
        verdict = isPossible() ? planApart() : whole;
        for (String table : tables) {
            proofs.put(table, prove(verdict, table));
            if (!wanted.contains(table) && !verdict.written.isNew(table)) {
                proofOf(table).losses.add("its state (it shares a source or an operator with a replayed statement)");
            }
        }
    }

    /** A statement that did not change may be refused only because Flink plans it together with one that did. */
    private Set<String> ofRefusal() {
        Set<String> edited = refusedBy(whole);
        edited.retainAll(whole.differences.edited);
        Set<String> present = whole.matching.after.inserts.keySet();
        if (!present.containsAll(whole.refusedTables())) { // new statements take the place of those that are gone
            present.stream()
                    .filter(table -> !whole.matching.before.inserts.containsKey(table))
                    .forEach(edited::add);
        }
        return edited.isEmpty() ? refusedBy(whole) : edited;
    }

    private static Set<String> refusedBy(Verdict verdict) {
        Set<String> refused = verdict.refusedTables();
        refused.retainAll(verdict.matching.after.inserts.keySet());
        return refused;
    }

    /** What is right only from some edit on, or else all; of these, as many as the owner has allowed. */
    private Set<String> onRequest() {
        Set<String> all = whole.matching.after.inserts.keySet();
        boolean asksForAll = whole.partial().isEmpty();
        Set<String> asked = preferring(
                all, table -> asksForAll || whole.partial().contains(table) || consent.losesHistoryOf(nameOf(table)));
        Set<String> possible = preferring(asked, table -> proofOf(table).isPossible());
        return asksForAll && consent.loseHistory.isEmpty() ? possible : preferring(possible, this::isAllowed);
    }

    /** All of them, if none is preferred. */
    private static Set<String> preferring(Set<String> tables, Predicate<String> preferred) {
        Set<String> some = tables.stream().filter(preferred).collect(Collectors.toSet());
        return some.isEmpty() ? tables : some;
    }

    /** Adds the tables that cannot keep their state without the replayed ones. */
    private Verdict planApart() {
        Plan plan = whole.matching.after;
        while (true) {
            tables.addAll(tiedTo(tables));
            boolean sharesNothing =
                    plan.steps.stream().filter(this::includes).allMatch(step -> tables.containsAll(step.tables));
            boolean hasOneReader = tables.stream()
                            .map(table -> plan.inserts.get(table).reader)
                            .distinct()
                            .count()
                    == 1;
            boolean isApart = sharesNothing && hasOneReader && tables.containsAll(refusedBy(whole));
            Verdict apart = planReplayOf(tables, isApart ? layout.readers : Readers.withOwn(tables, whole.matching));
            if (!tables.addAll(refusedBy(apart))) {
                return apart;
            }
        }
    }

    /**
     * A batch with the insert and the deletion of a row writes neither, so a key that an earlier run has written would stay. A replay of
     * changing rows therefore runs without the delay, if a later start can tell that it has ended.
     */
    private Verdict planReplayOf(Set<String> some, List<Integer> readers) {
        Plan plan = whole.matching.after;
        boolean suspendsDelay = plan.usesDelay()
                && sourcesOf(some, plan).stream()
                        .anyMatch(source ->
                                plan.sendsChanges(source) && pasts.apply(source).hasAnEnd());
        Layout wanted = layout.withReaders(readers);
        return planned.computeIfAbsent(suspendsDelay ? wanted.withoutBatches() : wanted, planner);
    }

    /** These tables, and all that have a source with only one reader in common with them. */
    private Set<String> tiedTo(Set<String> some) {
        Set<String> tied = new TreeSet<>(some);
        for (int size = 0; size < tied.size(); ) {
            size = tied.size();
            for (Plan.Step step : whole.matching.after.steps) {
                boolean hasOneReader =
                        step.options != null && !Connectors.find(step.shape).has(Trait.TWO_READERS);
                if (hasOneReader && !Collections.disjoint(step.tables, tied)) {
                    tied.addAll(step.tables);
                }
            }
        }
        return tied;
    }

    private ReplayProof prove(Verdict planned, String table) {
        ReplayProof proof = new ReplayProof(planned.matching.after, planned.written, table, pasts);
        for (String other : tiedTo(Set.of(table))) {
            if (proof.isPossible() && !other.equals(table)) {
                String obstacle = ownObstacles.computeIfAbsent(
                        other, key -> new ReplayProof(whole.matching.after, whole.written, other, pasts).obstacle);
                proof.obstacle = obstacle.isEmpty()
                        ? ""
                        : nameOf(other) + " shares its source, and cannot be replayed: " + obstacle;
            }
        }
        return proof;
    }

    /** For any table: what a replay would do to it. */
    public ReplayProof proofOf(String table) {
        return proofs.computeIfAbsent(table, key -> prove(planReplayOf(tiedTo(Set.of(table)), layout.readers), table));
    }

    String nameOf(String table) {
        return whole.matching.after.inserts.get(table).table;
    }

    public boolean isPossible() {
        return obstacle().isEmpty();
    }

    /** Why it is not possible, in sentences; empty: it is. */
    public String obstacle() {
        return tables.stream()
                .filter(table -> !proofOf(table).isPossible())
                .map(table -> "A replay of " + nameOf(table) + " " + proofOf(table))
                .findFirst()
                .orElse(tables.isEmpty() ? "No statement of this change has a source to read again" : "");
    }

    /** The names of the tables whose loss of history needs a consent, as that consent has them; empty: there are none. */
    public String losing() {
        return Consent.naming(tables.stream()
                .filter(table -> isPossible() && proofOf(table).needsConsent())
                .map(this::nameOf)
                .collect(Collectors.toList()));
    }

    public boolean isAllowed() {
        return isPossible() && tables.stream().allMatch(this::isAllowed);
    }

    private boolean isAllowed(String table) {
        return !proofOf(table).needsConsent() || consent.losesHistoryOf(nameOf(table));
    }

    /** Whether the job would use its delay without this replay, and does not with it. */
    boolean suspendsDelay() {
        return whole.matching.after.usesDelay() && !verdict.matching.after.usesDelay();
    }

    /** Whether other statements keep a position of their own in one of its sources. */
    boolean addsAReader() {
        return sourcesOf(tables, whole.matching.after).stream().anyMatch(source -> !tables.containsAll(source.tables));
    }

    /** Notes in its plan that its sources begin now. */
    public void begin() {
        Rereading.begin(verdict.matching.after, sources(), pasts, consent.change);
    }

    List<Plan.Step> sources() {
        return sourcesOf(tables, verdict.matching.after);
    }

    private static List<Plan.Step> sourcesOf(Set<String> some, Plan plan) {
        return plan.steps.stream()
                .filter(step -> step.options != null && !Collections.disjoint(step.tables, some))
                .collect(Collectors.toList());
    }

    private boolean includes(Plan.Step step) {
        return !Collections.disjoint(step.tables, tables);
    }

    /** A sink keeps its files and transactions. */
    public boolean empties(Plan.Operator operator) {
        return !Collections.disjoint(operator.feeds.keySet(), tables) && (operator.stateful || !operator.sink);
    }
}
