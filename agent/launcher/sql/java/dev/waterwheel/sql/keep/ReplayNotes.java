package dev.waterwheel.sql.keep;

import dev.waterwheel.sql.connectors.InputPast;
import dev.waterwheel.sql.connectors.Past;
import dev.waterwheel.sql.plan.Plan;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Tells the owner what a {@link Replay} would do. */
public final class ReplayNotes {
    private ReplayNotes() {}

    /** Returns all that a person must know before a replay that is possible, in sentences, the most important first. */
    public static List<String> all(Replay replay) {
        List<String> notes = new ArrayList<>();
        if (replay.blocksExport) {
            notes.add("After this replay the job's state cannot be exported to plain Flink without a further edit,"
                    + " since the job then has two positions in one table");
        }
        notes.addAll(losses(replay).isEmpty() ? List.of("It is exact") : losses(replay));
        course(replay).forEach(note -> notes.add(note.replaceFirst("^source ", "Source ")));
        return notes;
    }

    /** In sentences, one for all tables that lose the same. */
    public static List<String> losses(Replay replay) {
        Map<String, List<String>> names = new LinkedHashMap<>();
        replay.tables.forEach(
                table -> names.computeIfAbsent(replay.proofOf(table).lost(), lost -> new ArrayList<>())
                        .add(replay.nameOf(table)));
        names.remove("");
        List<String> notes = new ArrayList<>();
        names.forEach((lost, tables) -> notes.add("A replay of " + String.join(", ", tables) + " loses " + lost));
        return notes;
    }

    /** What it costs, in sentences. */
    public static List<String> course(Replay replay) {
        Set<String> notes = new LinkedHashSet<>();
        for (Plan.Step source : replay.sources()) {
            Past past = replay.pasts.apply(source);
            if (past.oldest >= 0) {
                notes.add(source.label + " reaches back to " + Past.moment(past.oldest) + ", and has about "
                        + Past.count(past.records(), "record") + " to read");
            }
            notes.addAll(describeSeeks(source, past.input));
        }
        if (replay.addsAReader()) {
            notes.add("The other statements keep their state, so the job reads a source twice from then on");
        }
        if (replay.suspendsDelay()) {
            notes.add("The job works without its maxDelay until you restart it after it has caught up");
        }
        notes.add("Until the job has caught up, readers of "
                + replay.tables.stream().map(replay::nameOf).collect(Collectors.joining(", ")) + " see earlier values");
        return new ArrayList<>(notes);
    }

    private static List<String> describeSeeks(Plan.Step source, InputPast input) {
        List<String> notes = new ArrayList<>();
        if (input.skipped > 0) {
            notes.add("To replay the skipped records too, first run waterwheel seek with --skip none");
        }
        if (input.forgotten > 0) {
            notes.add("It reads " + Past.count(input.forgotten, "record") + " of " + source.label
                    + " that a seek had skipped, and fails if the SQL cannot take them");
        }
        if (input.movedBack > 0) {
            notes.add("A seek has moved " + source.label + " back by " + Past.count(input.movedBack, "record")
                    + ". The replay counts each of them once");
        }
        if (input.hasUnknownStart) {
            notes.add("It is not known whether an earlier release has skipped records of " + source.label
                    + ". The replay would read them");
        }
        return notes;
    }

    /** Why a request is refused. */
    public static String refusal(Replay replay) {
        if (!replay.isPossible()) {
            return replay.obstacle() + ". Or remove stateChange from the spec";
        }
        return "the replay needs --lose-history '" + replay.losing() + "', or loseHistory in spec.stateChange. "
                + String.join(". ", losses(replay));
    }
}
