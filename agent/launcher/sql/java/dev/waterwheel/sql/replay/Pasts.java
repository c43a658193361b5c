package dev.waterwheel.sql.replay;

import dev.waterwheel.sql.connectors.Background;
import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.OptionRole;
import dev.waterwheel.sql.connectors.Past;
import dev.waterwheel.sql.connectors.Reading;
import dev.waterwheel.sql.connectors.SourceConnector;
import dev.waterwheel.sql.plan.Lineage;
import dev.waterwheel.sql.plan.Plan;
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
import java.util.stream.Collectors;

/** Asks each source once for its {@link Past}. It only reads. */
public final class Pasts implements Function<Plan.Step, Past> {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final Plan before;
    private final Snapshot snapshot;
    private final long since;
    private final Map<List<Object>, Past> known = new HashMap<>();
    private final Set<List<Object>> silent = new HashSet<>();

    /** Takes {@code Consent.since}. */
    public Pasts(Plan before, Snapshot snapshot, long since) {
        this.before = before;
        this.snapshot = snapshot;
        this.since = since;
    }

    @Override
    public Past apply(Plan.Step source) {
        Lineage scan = source.flow.step;
        return known.computeIfAbsent(
                List.of(scan.meaning, scan.attribute("partitions"), source.options), key -> ask(source));
    }

    private Past ask(Plan.Step source) {
        Set<String> locations = Tables.locations(source.flow.step.table);
        List<Plan.Operator> readers = before.operators.stream()
                .filter(old -> !old.sink && locations.containsAll(old.locations))
                .filter(old -> old.meaning.equals(source.flow.step.meaning) || isSameConnectorAndPlace(old, source))
                .collect(Collectors.toList());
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
