package dev.waterwheel.sql.planning;

import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.Snapshot;
import dev.waterwheel.sql.speed.Speed;
import java.util.List;
import java.util.Objects;

/** All that decides a job's plan beside its script and its configuration. It follows from the job's past. */
public final class Layout {
    /** The {@link Readers} of the INSERTs. */
    public final List<Integer> readers;

    /** The answer of {@link Speed} if this run must have a mini-batch, or must have none. It is empty otherwise. */
    final String answerOnBatches;

    public Layout(List<Integer> readers, String answerOnBatches) {
        this.readers = readers;
        this.answerOnBatches = answerOnBatches;
    }

    /** Takes the plan and the snapshot from which the job continues. */
    public static Layout following(Plan before, Snapshot snapshot, Session session) {
        return new Layout(Readers.kept(session, before), judgeBatches(before, snapshot));
    }

    private static String judgeBatches(Plan before, Snapshot snapshot) {
        if (before.usesDelay()) {
            // Rows in flight fit only the operators that wrote them, also if an earlier release chose those by fewer
            // rules.
            return snapshot.hasRowsInFlight() ? Speed.INHERITED_BATCHES : "";
        } else if (snapshot.operators.keySet().stream().anyMatch(snapshot::hasFinished)) {
            return Speed.FINISHED; // Flink restores no chain in which only some operators have finished
        } else if (snapshot.hasRowsInFlight()) {
            return Speed.IN_FLIGHT;
        }
        boolean replaysChanges = before.steps.stream()
                .filter(step -> step.replay != null && step.replay.awaitsItsEnd() && before.sendsChanges(step))
                .anyMatch(source -> !hasReadAll(source, before, snapshot));
        return replaysChanges ? Speed.REPLAY : "";
    }

    private static boolean hasReadAll(Plan.Step source, Plan before, Snapshot snapshot) {
        return before.operators.stream()
                .filter(old -> old.step == before.steps.indexOf(source) && snapshot.hasState(old.id))
                .map(old -> snapshot.operators.get(old.id))
                .anyMatch(Connectors.findSource(source.shape)::hasReadAll);
    }

    public Layout withReaders(List<Integer> others) {
        return new Layout(others, answerOnBatches);
    }

    /** The layout in which a replay of changing rows begins. {@link #following} keeps it until the replay has ended. */
    public Layout withoutBatches() {
        return new Layout(readers, Speed.REPLAY);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Layout
                && readers.equals(((Layout) other).readers)
                && answerOnBatches.equals(((Layout) other).answerOnBatches);
    }

    @Override
    public int hashCode() {
        return Objects.hash(readers, answerOnBatches);
    }
}
