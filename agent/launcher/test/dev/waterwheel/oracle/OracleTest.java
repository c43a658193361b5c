package dev.waterwheel.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.oracle.Batch.Outcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whenever the check says that an edit keeps its state, the final tables must be those that docs/sql.md promises. */
class OracleTest {
    private static final int TRIPLES = Integer.getInteger("oracle.triples", 16);
    private static final long SEED = Long.getLong("oracle.seed", 1);
    private static final int FIRST_BATCH = Integer.getInteger("oracle.batch", 0);
    private static final int BATCH = 20;

    private static final List<String> ROCKSDB = List.of("state.backend.type=rocksdb");
    private static final List<String> TTL = List.of("table.exec.state.ttl=7 d");
    private static final List<String> NEW_YORK = List.of("table.local-time-zone=America/New_York");

    /** The settings before and after the edit, for one batch after another. */
    private static final List<List<List<String>>> SETTINGS = List.of(
            List.of(List.of(), List.of()),
            List.of(ROCKSDB, ROCKSDB),
            List.of(miniBatch(7), miniBatch(50)),
            List.of(TTL, List.of("table.exec.state.ttl=3 d")),
            List.of(List.of(), NEW_YORK),
            List.of(List.of(), TTL),
            List.of(both(miniBatch(7), ROCKSDB), both(miniBatch(7), ROCKSDB)),
            List.of(both(TTL, ROCKSDB), ROCKSDB),
            List.of(List.of(), ROCKSDB),
            List.of(List.of(), miniBatch(7)));

    private static Flink flink;

    @TempDir
    Path directory;

    @BeforeAll
    static void startFlink() throws Exception {
        flink = new Flink();
    }

    @AfterAll
    static void stopFlink() throws Exception {
        flink.close();
    }

    private static List<String> miniBatch(int size) {
        return List.of(
                "table.exec.mini-batch.enabled=true",
                "table.exec.mini-batch.allow-latency=1 s",
                "table.exec.mini-batch.size=" + size);
    }

    private static List<String> both(List<String> some, List<String> others) {
        return Stream.concat(some.stream(), others.stream()).collect(Collectors.toList());
    }

    @Test
    void keptStateGivesThePromisedTables() throws Exception {
        Path root = Path.of(System.getProperty("oracle.dir", directory.toString()));
        List<Outcome> all = new ArrayList<>();
        List<String> wrong = new ArrayList<>();
        for (int number = FIRST_BATCH; all.size() < TRIPLES; number++) {
            Random random = new Random(SEED * 1_000_003 + number * 7919L);
            List<Triple> triples = Stream.generate(() -> Triple.random(random))
                    .limit(Math.min(BATCH, TRIPLES - all.size()))
                    .collect(Collectors.toList());
            Batch batch = new Batch(flink, Files.createDirectories(root.resolve(SEED + "-" + number)), triples);
            batch.settingsBefore.addAll(SETTINGS.get(number % SETTINGS.size()).get(0));
            batch.settingsAfter.addAll(SETTINGS.get(number % SETTINGS.size()).get(1));
            batch.tryRefused = TRIPLES > BATCH;
            if (number % 3 == 2) {
                batch.writer = Runner.released("3fdd00e9");
            }
            System.out.println("batch " + number + ": " + batch.settingsBefore + " → " + batch.settingsAfter);
            batch.run().forEach((triple, outcome) -> {
                String line = outcome + ": " + triple + ": " + batch.notes.get(triple);
                all.add(outcome);
                if (outcome == Outcome.WRONG) {
                    wrong.add(line);
                }
                if (outcome == Outcome.WRONG || Boolean.getBoolean("oracle.verbose")) {
                    System.out.println("  " + line);
                }
            });
            System.out.println(figures(all));
        }
        assertEquals(List.of(), wrong);
        assertTrue(
                Collections.frequency(all, Outcome.KEPT) >= all.size() / 5,
                "a check that refuses everything is never wrong");
    }

    private static String figures(List<Outcome> all) {
        int harmless = Collections.frequency(all, Outcome.REFUSED_ALTHOUGH_HARMLESS);
        return "triples=" + all.size() + " kept=" + Collections.frequency(all, Outcome.KEPT) + " refused="
                + (Collections.frequency(all, Outcome.REFUSED) + harmless) + " refused_although_harmless=" + harmless
                + " wrong=" + Collections.frequency(all, Outcome.WRONG);
    }

    /** Both checks get the same savepoint, with the plan of the released runner. */
    @Test
    void findsWhatTheReleasedCheckLetsThrough() throws Exception {
        List<Triple> triples = List.of(
                new Triple(Query.SUMS, Input.CHANGELOG, Input.CHANGELOG, 1, "status = 1").filter(0, "status IN (1, 2)"),
                new Triple(Query.COPY, Input.UPSERTS, Input.UPSERTS, 2, "TRUE").add(Query.SUMS),
                new Triple(Query.JOIN, Input.APPENDED, Input.APPENDED, 3, "firm = CAST(1 AS BIGINT)")
                        .inline()
                        .filter(0, "firm = CAST(2 AS BIGINT)"),
                new Triple(Query.DAYS, Input.APPENDED, Input.APPENDED, 5, "TRUE"),
                new Triple(Query.SUMS, Input.APPENDED, Input.APPENDED, 6, "status = 1").filter(0, "status IN (1, 2)"));
        Runner released = Runner.released("3fdd00e9");

        assertEquals(
                List.of(Outcome.WRONG, Outcome.WRONG, Outcome.WRONG, Outcome.WRONG, Outcome.KEPT),
                outcomes(triples, released, released));
        assertEquals(
                List.of(Outcome.REFUSED, Outcome.REFUSED, Outcome.REFUSED, Outcome.REFUSED, Outcome.KEPT),
                outcomes(triples, released, Runner.CURRENT));
    }

    private List<Outcome> outcomes(List<Triple> triples, Runner writer, Runner checker) throws Exception {
        Batch batch = new Batch(flink, directory, triples);
        batch.settingsAfter.addAll(NEW_YORK);
        batch.writer = writer;
        batch.checker = checker;
        Map<Triple, Outcome> outcomes = batch.run();
        triples.forEach(
                triple -> System.out.println(outcomes.get(triple) + ": " + triple + ": " + batch.notes.get(triple)));
        return new ArrayList<>(outcomes.values());
    }
}
