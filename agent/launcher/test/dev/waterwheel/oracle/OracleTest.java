package dev.waterwheel.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whenever the check keeps the state or offers a replay, the final tables must be those that docs/sql.md promises. */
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
}
