package dev.waterwheel.sql.replay;

import dev.waterwheel.sql.connectors.Background;
import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.InputPast;
import dev.waterwheel.sql.connectors.OptionRole;
import dev.waterwheel.sql.connectors.Past;
import dev.waterwheel.sql.connectors.Reading;
import dev.waterwheel.sql.connectors.SourceConnector;
import dev.waterwheel.sql.plan.Lineage;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.Premises;
import dev.waterwheel.sql.plan.Snapshot;
import dev.waterwheel.sql.script.Tables;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Asks each source once for its {@link Past}. It only reads. */
public final class Pasts implements Function<Plan.Step, Past> {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final Plan before;
    private final Plan after;
    private final Function<Plan.Step, InputPast> inputs;
    private final Snapshot snapshot;
    private final long since;
    private final Map<List<Object>, Past> known = new HashMap<>();
    private final Set<List<Object>> silent = new HashSet<>();

    /** For a job whose input nobody has changed, and whose tables have kept their names. */
    public Pasts(Plan before, Snapshot snapshot, long since) {
        this(before, before, snapshot, since, source -> new InputPast());
    }

    /** Takes {@code Consent.since}. */
    public Pasts(Plan before, Plan after, Snapshot snapshot, long since, Function<Plan.Step, InputPast> inputs) {
        this.before = before;
        this.after = after;
        this.snapshot = snapshot;
        this.since = since;
        this.inputs = inputs;
    }

    @Override
    public Past apply(Plan.Step source) {
        Lineage scan = source.flow.step;
        return known.computeIfAbsent(
                List.of(source.label, scan.meaning, scan.attribute("partitions"), source.options), key -> ask(source));
    }

    /**
     * Two systems can have a topic of one name. So a source's own readers are those of its table, or else those with its address,
     * or else those whose table has lost its name.
     */
    private List<Plan.Operator> keepOwn(List<Plan.Operator> readers, Plan.Step source) {
        String address = Premises.findAddressKey(source);
        if (address.isEmpty() || readers.stream().anyMatch(old -> old.step < 0)) {
            return readers;
        }
        List<Predicate<Plan.Step>> tests = List.of(
                old -> old.label.equals(source.label),
                old -> Premises.haveOneAddress(old, source),
                old -> after.steps.stream().noneMatch(now -> now.label.equals(old.label)));
        return tests.stream()
                .map(test -> readers.stream()
                        .filter(old -> test.test(before.steps.get(old.step)))
                        .collect(Collectors.toList()))
                .filter(own -> !own.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private Past ask(Plan.Step source) {
        Set<String> locations = Tables.locations(source.flow.step.table);
        List<Plan.Operator> similar = before.operators.stream()
                .filter(old -> !old.sink && locations.containsAll(old.locations))
                .filter(old -> old.meaning.equals(source.flow.step.meaning) || isSameConnectorAndPlace(old, source))
                .collect(Collectors.toList());
        List<Plan.Operator> readers = keepOwn(similar, source);
        List<Plan.Step> earlier = readers.stream()
                .filter(old -> old.step >= 0)
                .map(old -> before.steps.get(old.step))
                .collect(Collectors.toList());
        Reading reading = new Reading();
        reading.options = source.options;
        reading.node = source.node;
        // Changing rows are read whole: otherwise a row would be taken back that was never read.
        reading.since = source.flow.changing ? -1 : since;
        reading.patience = PATIENCE;
        earlier.stream().map(old -> old.identity).filter(Objects::nonNull).forEach(reading.identities::add);
        readers.stream()
                .map(old -> snapshot.operators.get(old.id))
                .filter(Objects::nonNull)
                .forEach(reading.states::add);
        Past past = answerOf(Connectors.findSource(source.shape), reading);
        if (past.kind == Past.Kind.NOT_KNOWN && readers.isEmpty()) {
            past.kind = Past.Kind.NEW;
        }
        if (past.kind == Past.Kind.LOG) {
            past.input = inputs.apply(source);
        }
        for (Plan.Step old : earlier) {
            past.gone = past.gone.isEmpty() && old.replay != null ? old.replay.gone : past.gone;
        }
        return past;
    }

    private boolean isSameConnectorAndPlace(Plan.Operator old, Plan.Step source) {
        return !old.locations.isEmpty() && old.step >= 0 && source.shape.equals(before.steps.get(old.step).shape);
    }

    private Past answerOf(SourceConnector connector, Reading reading) {
        List<Object> address = List.of(
                connector.title(),
                OptionRole.SERVER.selectFrom(reading.options),
                reading.options.getOrDefault("path", ""));
        long began = System.nanoTime();
        Past past = silent.contains(address) ? null : Background.within(PATIENCE, () -> connector.askPast(reading));
        if (past == null && System.nanoTime() - began >= PATIENCE.toNanos()) {
            silent.add(address);
        }
        return past == null ? new Past(Past.Kind.SILENT) : past;
    }
}
