package dev.waterwheel.oracle;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.util.FileUtils;

/** Looks for edits whose tables break the verdict of the check. docs/testing.md explains its system properties. */
public final class Oracle {
    private static final int TRIPLES = Integer.getInteger("oracle.triples", 12);
    private static final long SEED = Long.getLong("oracle.seed", 1);
    private static final int FIRST_BATCH = Integer.getInteger("oracle.batch", 0);
    private static final String CHECKER = System.getProperty("oracle.checker");
    private static final boolean PLAIN = Boolean.getBoolean("oracle.plain");
    private static final int BATCH = 20;

    final List<Triple> triples = new ArrayList<>();

    private final Draw draw = new Draw(System.getProperty("oracle.scripts", ""));
    private final Draw totals = new Draw("sum|key|sets|distinct|having|signs|union|branches|shared|separate|last row");
    private final Flink flink;
    private final Path temporary;

    Oracle(Flink flink, Path temporary) {
        this.flink = flink;
        this.temporary = temporary;
    }

    public static void main(String[] args) throws Exception {
        Path temporary = Files.createTempDirectory("oracle");
        long wrong;
        try (Flink flink = new Flink()) {
            Oracle oracle = new Oracle(flink, temporary);
            oracle.run();
            wrong = oracle.count(Triple::isWrong);
        } finally {
            FileUtils.deleteDirectory(temporary.toFile());
        }
        System.exit(wrong == 0 ? 0 : 1);
    }

    void run() throws Exception {
        Path root = Path.of(System.getProperty("oracle.dir", temporary.toString()));
        long start = System.nanoTime();
        for (int number = FIRST_BATCH; triples.size() < TRIPLES; number++) {
            Chance chance = new Chance(SEED * 1_000_003 + number);
            List<Settings> settings = Settings.EDITS.get(PLAIN ? 0 : number % Settings.EDITS.size());
            int count = Math.min(BATCH, TRIPLES - triples.size());
            boolean unchanged = Boolean.getBoolean("oracle.unchanged");
            boolean hasDelay = settings.stream().anyMatch(Settings::hasDelay);
            List<Triple> drawn;
            if (unchanged) {
                drawn = draw.unchanged(number * BATCH, count, chance);
            } else if (hasDelay) {
                drawn = Draw.inBatches(count, () -> totals.edited(1, Settings.NONE, chance));
            } else {
                drawn = draw.edited(count, settings.get(1), chance);
            }

            Batch batch = new Batch(flink, Files.createDirectories(root.resolve(SEED + "-" + number)), drawn);
            batch.settingsBefore = settings.get(0);
            batch.settingsAfter = settings.get(1);
            batch.checker = runner(CHECKER);
            String writer = new String[] {CHECKER, "6bb4da7f", "3fdd00e9"}
                    [PLAIN || settings.get(0).hasDelay() ? 0 : number % 3];
            batch.writer = runner(writer);
            batch.tryRefused = Boolean.getBoolean("oracle.harmless");
            batch.requestReplays = number % 2 == 0;
            System.out.println("batch " + number + ": " + settings.get(0) + " → " + settings.get(1) + ", saved by "
                    + (writer == null ? "this runner" : writer));
            batch.run();
            if (!unchanged) {
                setAsideUnstable(drawn, batch);
            }
            drawn.forEach(this::report);
            System.out.println(figures() + " seconds=" + (System.nanoTime() - start) / 1_000_000_000);
        }
    }

    private static Runner runner(String release) throws Exception {
        return release == null ? Runner.CURRENT : Runner.released(release);
    }

    /**
     * The result of a mutant can depend on the order of its rows, for example if the key of its sink is not unique. Several inputs,
     * mini-batches and windows change that order. There, a wrong edit counts only if its new script is right without an edit for three inputs.
     */
    private void setAsideUnstable(List<Triple> drawn, Batch failed) throws Exception {
        List<Triple> suspects = drawn.stream()
                .filter(triple -> triple.isWrong() && triple.verdict != null)
                .filter(triple ->
                        mergesRows(triple.after) || upsertsWindows(triple.after) || failed.settingsAfter.hasMiniBatch())
                .collect(Collectors.toList());
        List<Triple> controls = new ArrayList<>();
        for (int i = 0; i < 3 * suspects.size(); i++) {
            Triple suspect = suspects.get(i / 3);
            controls.add(new Triple(suspect.title, suspect.after, suspect.after, suspect.seed + i % 3));
        }
        Progress.uneven = true;
        try {
            Failure.isolate(
                    controls,
                    some -> {
                        Batch batch = new Batch(flink, Files.createTempDirectory(temporary, "control"), some);
                        batch.settingsBefore = failed.settingsAfter;
                        batch.settingsAfter = failed.settingsAfter;
                        batch.writer = failed.checker;
                        batch.checker = failed.checker;
                        batch.run();
                    },
                    (control, failure) -> control.faults.add(failure.reason()));
        } finally {
            Progress.uneven = false;
        }
        for (int i = 0; i < controls.size(); i++) {
            if (!controls.get(i).faults.isEmpty() || controls.get(i).setAside != null) {
                suspects.get(i / 3).setAside = "differs also without an edit";
            }
        }
    }

    /** The groups of one window have timers of the same time, and a restore changes the order in which those fire. */
    private static boolean upsertsWindows(Script script) {
        return script.all.has("PRIMARY KEY")
                && Stream.of("TUMBLE", "HOP", "CUMULATE", "SESSION").anyMatch(script.all::has);
    }

    private static boolean mergesRows(Script script) {
        return script.statements("INSERT INTO").size() > 1
                || script.all.has("UNION")
                || script.all.has("UNION ALL")
                || Select.allIn(script.all).stream()
                        .anyMatch(select -> select.inputs().size() > 1
                                || select.clauses("WHERE").stream().anyMatch(where -> where.has("FROM")));
    }

    private void report(Triple triple) {
        triples.add(triple);
        String start = "triple " + triples.size() + " ";
        if (triple.isWrong()) {
            System.out.println(start + "WRONG: " + triple);
        } else if (Boolean.getBoolean("oracle.verbose")) {
            String outcome = triple.isKept() ? "kept" : triple.harmless ? "refused although harmless" : "refused";
            System.out.println(
                    start + (triple.setAside == null ? outcome : "set aside, " + triple.setAside) + ": " + triple);
        }
    }

    long count(Predicate<Triple> wanted) {
        return triples.stream().filter(wanted).count();
    }

    private String figures() {
        long asIf = count(triple -> triple.isKept() && triple.sinks().stream().allMatch(triple.verdict::isAsIf));
        return "triples=" + triples.size()
                + " kept_as_if=" + asIf
                + " kept_from_now_on=" + (count(Triple::isKept) - asIf)
                + " refused=" + count(Triple::isRefused)
                + " refused_although_harmless="
                + (Boolean.getBoolean("oracle.harmless") ? count(triple -> triple.harmless) : "untried")
                + " replayed=" + count(triple -> triple.replayed && triple.setAside == null)
                + " set_aside=" + count(triple -> triple.setAside != null)
                + " wrong=" + count(Triple::isWrong)
                + " rejected_mutants=" + draw.rejected;
    }
}
