package dev.waterwheel.sql.replay;

import dev.waterwheel.sql.connectors.Past;
import dev.waterwheel.sql.connectors.files.FilesPast;
import dev.waterwheel.sql.connectors.kafka.KafkaPast;
import dev.waterwheel.sql.plan.Lineage;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.Snapshot;
import dev.waterwheel.sql.script.Background;
import dev.waterwheel.sql.script.Tables;
import dev.waterwheel.sql.tree.Option;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Asks each source once for its {@link Past}. It only reads. */
public final class Pasts implements Function<Plan.Step, Past> {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final Plan before;
    private final Snapshot snapshot;
    private final long since;
    private final Map<List<Object>, Past> known = new HashMap<>();
    private final Set<String> silent = new HashSet<>();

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
        Past past;
        if (source.shape.matches("(upsert-)?kafka")) {
            // Changing rows are read whole: otherwise a row would be taken back that was never read.
            long from = source.flow.changing ? -1 : since;
            past = answerOf(
                    source.options.get(Option.BROKERS), () -> KafkaPast.ask(source.options, from, earlier, PATIENCE));
        } else if (source.shape.equals("filesystem")) {
            past = answerOf(source.options.get("path"), () -> FilesPast.ask(source.node, readers, snapshot));
        } else if (source.shape.matches("jdbc|\\w+-cdc")) {
            past = new Past(Past.Kind.TABLE);
        } else {
            past = new Past(readers.isEmpty() ? Past.Kind.NEW : Past.Kind.NOT_KNOWN);
        }
        for (Plan.Step old : earlier) {
            past.gone = past.gone.isEmpty() && old.replay != null ? old.replay.gone : past.gone;
        }
        return past;
    }

    private boolean isSameConnectorAndPlace(Plan.Operator old, Plan.Step source) {
        return !old.locations.isEmpty() && old.step >= 0 && source.shape.equals(before.steps.get(old.step).shape);
    }

    private Past answerOf(String address, Callable<Past> question) {
        long began = System.nanoTime();
        Past past = silent.contains(address) ? null : Background.within(PATIENCE, question);
        if (past == null && System.nanoTime() - began >= PATIENCE.toNanos()) {
            silent.add(address);
        }
        return past == null ? new Past(Past.Kind.SILENT) : past;
    }
}
