package dev.waterwheel.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whenever the check keeps the state or offers a replay, the final tables must be those that docs/sql.md promises. */
@Tag("slow")
class OracleTest {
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

    @Test
    void tablesAreAsTheVerdictsPromise() throws Exception {
        Oracle oracle = new Oracle(flink, directory);
        oracle.run();

        assertEquals(List.of(), oracle.triples.stream().filter(Triple::isWrong).collect(Collectors.toList()));
        assertTrue(
                oracle.count(Triple::isKept) >= oracle.triples.size() / 10,
                "a check that refuses everything is never wrong");
    }

    @Test
    void totalsKeepTheirStateWhenTheDelayComesOrGoes() throws Exception {
        Settings onDisk = Settings.ROCKSDB;
        for (List<Settings> edit :
                List.of(List.of(Settings.NONE, Settings.DELAY), List.of(Settings.DELAY.and(onDisk), onDisk))) {
            List<Triple> triples = triplesOf("delays.sql");
            Batch batch = new Batch(flink, Files.createTempDirectory(directory, "delay"), triples);
            batch.settingsBefore = edit.get(0);
            batch.settingsAfter = edit.get(1);
            batch.run();

            assertEquals(7, triples.size());
            for (Triple triple : triples) {
                assertTrue(
                        Draw.worksInBatches(triple.before) && triple.isKept() && !triple.isWrong(), triple.toString());
            }
        }
    }

    @Test
    @Tag("long")
    void findsWhatTheReleasedCheckLetsThrough() throws Exception {
        assertEquals(List.of(), found(Runner.released("6bb4da7f"), triple -> !triple.isKept() || !triple.isWrong()));
    }

    @Test
    void theCheckIsRightWhereTheReleasedOneWasWrong() throws Exception {
        assertEquals(List.of(), found(Runner.CURRENT, triple -> triple.isWrong() || triple.setAside != null));
    }

    @Test
    @Tag("long")
    void anotherSpellingContinuesFromTheStateOfARelease() throws Exception {
        List<Triple> triples = run("spellings.sql", Runner.released("eebb9ee4"), Runner.CURRENT);

        assertEquals(5, triples.size());
        for (Triple triple : triples) {
            assertTrue(triple.isKept() && triple.verdict.isAsIf("results") && !triple.isWrong(), triple.toString());
        }
    }

    /** Each check gets the same savepoint, with the plan of the released runner. */
    private List<Triple> found(Runner checker, Predicate<Triple> wanted) throws Exception {
        return run("found.sql", Runner.released("6bb4da7f"), checker).stream()
                .filter(wanted)
                .collect(Collectors.toList());
    }

    private static List<Triple> triplesOf(String file) {
        List<Triple> triples = new ArrayList<>();
        BaseScripts.sections(file)
                .forEach((heading, text) -> triples.add(new Triple(
                        heading,
                        Script.of(text.replaceAll("(?m)^(\\+.*|-)", "")),
                        Script.of(text.replaceAll("(?m)^(-.*|\\+)", "")),
                        Long.parseLong(heading.replaceFirst(".*, ", "")))));
        return triples;
    }

    private List<Triple> run(String file, Runner writer, Runner checker) throws Exception {
        List<Triple> triples = triplesOf(file);
        Batch batch = new Batch(flink, directory, triples);
        batch.writer = writer;
        batch.checker = checker;
        batch.run();
        return triples;
    }
}
