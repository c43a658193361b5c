package dev.waterwheel.launcher.guard;

import dev.waterwheel.launcher.Restorable;
import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.NamedInputs;
import dev.waterwheel.launcher.guard.Pairing.Basis;
import dev.waterwheel.launcher.guard.ProgramGraph.Operator;
import dev.waterwheel.launcher.guard.ProgramGraph.Role;
import dev.waterwheel.launcher.guard.Verdict.Kind;
import dev.waterwheel.launcher.state.StateHeaders;
import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.api.common.typeutils.TypeSerializerSchemaCompatibility;
import org.apache.flink.api.common.typeutils.TypeSerializerSnapshot;
import org.apache.flink.runtime.state.metainfo.StateMetaInfoSnapshot;

/** Judges one state and the operator that gets it. It keeps its state only by a rule here; see docs/jobs/changing.md. */
public final class StateRules {
    private static final String VALUES = "VALUE_SERIALIZER";
    private static final String NO_TTL = "0 ms";

    /** Flink's own bookkeeping of session windows. */
    private static final String MERGED_WINDOWS = "merging-window-set";

    private final ProgramGraph before;
    private final ProgramGraph now;
    private final Pairing pairing;
    private final Held state;
    private final Operator old;
    private final Operator operator;

    private StateRules(ProgramGraph before, ProgramGraph now, Held state, Pairing pairing) {
        this.before = before;
        this.now = now;
        this.state = state;
        this.old = state.writer;
        this.pairing = pairing;
        this.operator = pairing.takers.get(state);
    }

    /** The graph before is null if none was saved. */
    static Verdict judge(ProgramGraph before, ProgramGraph now, Held state, Pairing pairing) {
        if (!pairing.takers.containsKey(state)) {
            return new Verdict(Kind.DROPPED, "which the new program does not have");
        }
        return new StateRules(before, now, state, pairing).judge();
    }

    private Verdict judge() {
        Optional<Verdict> match = doubtfulMatch();
        if (old != null && before.isSameProgram(now) && match.isEmpty()) {
            // Never refused: a restart must work, also if main() puts the time or a random name into its graph.
            boolean sameGraph = old.kind.equals(operator.kind)
                    && old.lineage.equals(operator.lineage)
                    && old.origin.equals(operator.origin);
            if (!sameGraph || changedKey().isPresent()) {
                return Verdict.notKnown("the same program has built another graph this time");
            }
            return leftInputs()
                    .or(() -> findUnreadInputs().map(reason -> Verdict.notKnown("it " + reason)))
                    .orElse(Verdict.KEEPS);
        }
        Optional<Verdict> physical = physicalObstacle();
        if (physical.isPresent() && physical.get().kind != Kind.DOUBTFUL) {
            return physical.get();
        }
        // A consent must name each risk that it covers.
        Optional<Verdict> left = leftInputs();
        Optional<Verdict> unread = findUnreadInputs().flatMap(reason -> refusal(Kind.DOUBTFUL, "which " + reason));
        return Stream.of(
                        changedMeaning().or(() -> physical), match, changedKey(), left.filter(Verdict::refuses), unread)
                .flatMap(Optional::stream)
                .reduce(Verdict::and)
                .or(() -> left)
                .orElseGet(this::proof);
    }

    private Optional<Verdict> doubtfulMatch() {
        if (operator.commitsById && pairing.hasMoved(state)) {
            return refusal(
                    Kind.DOUBTFUL, "which gets another id for lack of a uid, and may then repeat its last commit");
        }
        if (pairing.basisOf(state) == Basis.GUESS) {
            return Optional.of(new Verdict(
                    Kind.DOUBTFUL,
                    "which no uid links to its state (keep gives it that of " + old.label + ")",
                    List.of("which is not proven to be an operator of the old program, since no uid links it to one")));
        }
        return Optional.empty();
    }

    /** Flink's own selectors can differ between its versions. */
    private Optional<Verdict> changedKey() {
        boolean haveTraits = old != null && old.traits != null && operator.traits != null;
        boolean areComparable = haveTraits && before.flink.equals(now.flink) && !operator.mayBeOfTable();
        return areComparable && old.traits.hasOtherSelectors(operator.traits)
                ? refusal(Kind.DOUBTFUL, "whose key selector has other code or values")
                : Optional.empty();
    }

    /** Only an edit of the source's input is refused. Each later check still names what is left. */
    private Optional<Verdict> leftInputs() {
        boolean hasPositions = state.coordinator != null && (old == null || old.kind.equals(operator.kind));
        if (!hasPositions || Pairing.isPlanned(state, operator) || operator.connector == null) {
            return Optional.empty();
        }
        boolean isEdit = old != null && !before.isSameProgram(now);
        boolean hasOtherInput = isEdit && !old.origin.equals(operator.origin);
        Set<String> left;
        try {
            left = Connectors.ask(
                            Connectors.SOURCES, known -> known.findLeftInputs(operator.connector, state.coordinator))
                    .orElse(Set.of());
        } catch (IOException e) {
            return hasOtherInput ? refusal(Kind.DOUBTFUL, "which " + e.getMessage()) : Optional.empty();
        }
        if (left.isEmpty()) {
            return Optional.empty();
        }
        String reads = "no longer names " + IdleStates.list(left) + ", but with its state goes on reading that";
        return hasOtherInput ? refusal(Kind.DOUBTFUL, "which " + reads) : Optional.of(Verdict.notKnown("it " + reads));
    }

    /** Returns why a source would not read the inputs that it did not name before. */
    private Optional<String> findUnreadInputs() {
        NamedInputs named = operator.namedInputs;
        if (old == null
                || old.inputs == null
                || named == null
                || named.advice.isEmpty()
                || Pairing.isPlanned(state, operator)) {
            return Optional.empty();
        }
        Set<String> added = new TreeSet<>(named.names);
        added.removeIf(name -> old.inputs.contains(Digest.of(name)));
        return added.isEmpty()
                ? Optional.empty()
                : Optional.of("now names " + IdleStates.list(added) + ", but with its state may never read that ("
                        + named.advice + ")");
    }

    private Optional<Verdict> physicalObstacle() {
        StateHeaders headers = state.headers;
        if (headers.key != null && operator.key == null && !stateNames(headers).isEmpty()) {
            return refusal(Kind.DROPPED, "which is not keyed any more");
        }
        Optional<Verdict> obstacle = Restorable.obstacle(headers, state.fromFlink1)
                .map(found -> new Verdict(found.certain ? Kind.UNREADABLE : Kind.DOUBTFUL, found.reason));
        if (obstacle.isPresent()) {
            return obstacle;
        }
        if (headers.key != null && operator.key != null) {
            TypeSerializerSchemaCompatibility<?> fit = fit(operator.key, headers.key);
            if (fit.isIncompatible() || fit.isCompatibleAfterMigration()) { // Flink migrates no keys
                return refusal(Kind.UNREADABLE, "whose key has another type");
            }
        }
        for (Map.Entry<String, TypeSerializer<?>> declared : operator.declared.entrySet()) {
            StateMetaInfoSnapshot stored = headers.states.get(declared.getKey());
            if (stored != null
                    && fit(declared.getValue(), stored.getTypeSerializerSnapshot(VALUES))
                            .isIncompatible()) {
                return refusal(Kind.UNREADABLE, "whose state " + declared.getKey() + " has another type");
            }
        }
        return Optional.empty();
    }

    @SuppressWarnings("unchecked")
    private static <T> TypeSerializerSchemaCompatibility<T> fit(
            TypeSerializer<T> serializer, TypeSerializerSnapshot<?> stored) {
        return serializer.snapshotConfiguration().resolveSchemaCompatibility((TypeSerializerSnapshot<T>) stored);
    }

    /** Of the Table API, whose state has no names that tell one sum from another. */
    private Optional<Verdict> changedMeaning() {
        if (!Pairing.isPlanned(state, operator) || operator.role == Role.SINK) {
            return Optional.empty();
        }
        if (operator.role == Role.SOURCE) {
            return Pairing.readsSame(old, operator)
                    ? Optional.empty()
                    : refusal(Kind.DOUBTFUL, "which reads another path, topic, server or table");
        }
        if (!old.work.equals(operator.work)) {
            boolean otherTypes =
                    !old.layout.isEmpty() && !operator.layout.isEmpty() && !old.layout.equals(operator.layout);
            return refusal(otherTypes ? Kind.UNREADABLE : Kind.DOUBTFUL, "whose query differs" + onOtherFlink());
        }
        for (Map.Entry<String, String> setting : now.settings.entrySet()) {
            String was = before.settings.getOrDefault(setting.getKey(), setting.getValue());
            if (!was.equals(setting.getValue())) {
                boolean ttlOnOrOff = setting.getKey().equals(GraphReader.TTL)
                        && List.of(was, setting.getValue()).contains(NO_TTL);
                return refusal(
                        ttlOnOrOff && !migratesTtl() ? Kind.UNREADABLE : Kind.DOUBTFUL,
                        "whose " + setting.getKey() + " was " + was + " and is " + setting.getValue());
            }
        }
        if (!old.lineage.equals(operator.lineage)) {
            return refusal(Kind.DOUBTFUL, "whose input has another filter, column or source" + onOtherFlink());
        }
        return Optional.empty();
    }

    /** Older versions cannot add a TTL to state, or take it away. */
    private boolean migratesTtl() {
        return !List.of("1.20", "2.0", "2.1").contains(now.flink);
    }

    private String onOtherFlink() {
        return before.flink.equals(now.flink) ? "" : " as Flink " + now.flink + " plans it";
    }

    private Verdict proof() {
        if (old == null) {
            return Verdict.notKnown("the run that wrote the snapshot saved no graph to compare with");
        }
        if (!state.headers.unknown.isEmpty()) {
            return Verdict.notKnown(state.headers.unknown);
        }
        Set<String> abandoned = IdleStates.abandoned(state, operator);
        if (!abandoned.isEmpty()) {
            return Verdict.notKnown(
                    "its code no longer names the state " + IdleStates.list(abandoned) + ", and may never read it");
        }
        if (old.table || operator.mayBeOfTable()) {
            // The planner's descriptions can show that a query differs, but never that it is the same.
            return Verdict.notKnown(
                    before.flink.equals(now.flink)
                            ? "the program has changed, and its graph does not show all of its tables and queries"
                            : "Flink " + now.flink + " may plan its query or lay out its state in another way");
        }
        if (!operator.named && pairing.basisOf(state) != Basis.RULE) {
            return Verdict.notKnown("it has no uid, so only its position in a changed program finds its state");
        }
        return operator.role == Role.OTHER ? declaredProof() : connectorProof();
    }

    private Verdict connectorProof() {
        if (!old.kind.equals(operator.kind)) {
            return Verdict.notKnown("it has another connector");
        }
        if (operator.layout.isEmpty()) {
            return Verdict.notKnown("its connector does not tell how it stores its state");
        }
        if (!old.layout.equals(operator.layout)) {
            return Verdict.notKnown("its connector stores its state in another version");
        }
        if (operator.role == Role.SINK) {
            return Verdict.KEEPS;
        }
        if (operator.origin.isEmpty()) {
            return Verdict.notKnown("the graph does not show what it reads");
        }
        return old.origin.equals(operator.origin)
                ? Verdict.KEEPS
                : Verdict.notKnown("it reads other input, and Flink gives it the positions in the old one");
    }

    private Verdict declaredProof() {
        Set<String> undeclared = stateNames(state.headers);
        undeclared.removeAll(operator.declared.keySet());
        undeclared.remove(MERGED_WINDOWS);
        if (!undeclared.isEmpty()) {
            return Verdict.notKnown("only its running code declares the state " + IdleStates.list(undeclared));
        }
        if (operator.declared.isEmpty()) {
            return Verdict.notKnown("the graph does not declare its state");
        }
        return old.work.equals(operator.work)
                ? keyProof()
                : Verdict.notKnown("its windows differ from those in its state");
    }

    private Verdict keyProof() {
        if (before.program.equals(now.program)) {
            return Verdict.KEEPS;
        }
        if (old.traits == null) {
            return Verdict.notKnown("the run that wrote the snapshot did not record how it computes its keys");
        }
        return old.traits.keys.equals(operator.traits.keys)
                ? Verdict.KEEPS
                : Verdict.notKnown("it gets its state, but the code before it may compute other keys");
    }

    /** Without timers. */
    public static Set<String> stateNames(StateHeaders headers) {
        return headers.states.values().stream()
                .filter(stored -> stored.getBackendStateType() != StateMetaInfoSnapshot.BackendStateType.PRIORITY_QUEUE)
                .map(StateMetaInfoSnapshot::getName)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Optional<Verdict> refusal(Kind kind, String reason) {
        return Optional.of(new Verdict(kind, reason));
    }
}
