package dev.waterwheel.sql.connectors;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.Edit;
import dev.waterwheel.sql.StatementException;
import dev.waterwheel.sql.check.Questions;
import dev.waterwheel.sql.keep.Verdict;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.PlanStore;
import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.replay.Pasts;
import dev.waterwheel.sql.script.CatalogChanges;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a user reads of a connector that only the tests know, 'diary', and of one that answers nothing, 'oracle'. */
class ConnectorsTest {
    private static final String LIST = "META-INF/services/" + Connector.class.getName();
    private static final String DIARY = "'connector' = 'diary'";
    private static final String UNKNOWN = "'connector' = 'oracle', 'input' = 'APPENDED', 'seed' = '1'";

    @TempDir
    Path directory;

    private static String total(String options, String function) {
        return "CREATE TABLE notes (firm STRING, cents BIGINT) WITH (" + options + ");"
                + "INSERT INTO printed SELECT firm, " + function + "(cents) FROM notes GROUP BY firm";
    }

    private static String judgeReplay(String options) {
        Edit edit = new Edit(total(options, "{SUM|MAX}"));
        edit.pasts = new Pasts(edit.before, edit.snapshot, -1);
        return edit.lines(Edit.NO_CONSENT);
    }

    private List<String> askSystems(String options) throws Exception {
        Configuration config = Configuration.fromMap(Map.of("waterwheel.check-of-edit", "true"));
        config.set(CheckpointingOptions.CHECKPOINTS_DIRECTORY, directory.toUri() + "t1/r1/checkpoints");
        String script = total(options, "SUM");
        Session session = new Session(config, Edit.statements(script), CatalogChanges.dryRun(Set.of()));
        return Questions.ask(config, session, new Edit(new Plan(), script).matching(), new PlanStore(config));
    }

    private static void assertSays(String wanted, String text) {
        assertTrue(text.contains(wanted), "want \"" + wanted + "\" in: " + text);
    }

    @Test
    void aCheckTellsWhatTheSystemOfANewConnectorAnswers() throws Exception {
        assertEquals(List.of("line 2, table notes: the diary is open"), askSystems(DIARY));
        assertSays(
                "table notes, option 'locked': the diary is locked",
                assertThrows(StatementException.class, () -> askSystems(DIARY + ", 'locked' = 'yes'"))
                        .getMessage());
    }

    @Test
    void anEditOfAnOptionThatItCallsHarmlessKeepsTheState() {
        assertEquals("", new Edit(total(DIARY + ", 'pages-at-once' = '{1|2}'", "SUM")).refusal());
    }

    @Test
    void aReplayFollowsFromWhatItStillHas() {
        assertSays("a replay is exact", judgeReplay(DIARY));
        assertSays("(the diary has deleted 40 records of source notes)", judgeReplay(DIARY + ", 'deleted' = '40'"));
    }

    @Test
    void aCheckPassesNoSystemThatItCannotAsk() throws Exception {
        assertEquals(List.of(), askSystems(UNKNOWN));
    }

    @Test
    void anOptionWithoutARoleIsRefusedInAnEditAndNotKnownWithoutOne() {
        Edit edit = new Edit(total(UNKNOWN + ", 'shelf' = '{1|2}'", "SUM"));
        assertSays("'shelf'", edit.refusal());

        Verdict unedited = new Verdict(edit.matching(), Edit.UNCHANGED, Map.of(), Edit.NO_CONSENT);
        assertSays("not known: whether it reads the same data", edit.lines(unedited));
    }

    @Test
    void aConnectorThatAnswersNothingIsNotReplayed() {
        assertSays("a replay is not possible: source notes is not known to read its rows again", judgeReplay(UNKNOWN));
    }

    @Test
    void aBrokenConnectorLeavesTheOthers() throws Exception {
        Files.createDirectories(directory.resolve(LIST).getParent());
        Files.writeString(directory.resolve(LIST), "no.such.Connector\njava.lang.String\n" + Late.class.getName());
        try (URLClassLoader classes = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
            List<Connector> loaded = Connectors.load(classes);

            assertEquals(Connectors.list(Connector.class).count() + 1, loaded.size());
            assertEquals("late", loaded.get(loaded.size() - 1).name());
        }
    }

    /** It stands in a list behind two broken lines. */
    public static final class Late extends NamedConnector {
        public Late() {
            super("late", "late");
        }
    }

    @Test
    void eachConnectorLoadsWithoutAnyLibrary() throws Exception {
        URL runner = Connector.class.getProtectionDomain().getCodeSource().getLocation();
        long listed = Files.readAllLines(Path.of("sql/java", LIST)).stream()
                .filter(line -> !line.startsWith("#"))
                .count();
        try (URLClassLoader alone = new URLClassLoader(new URL[] {runner}, ClassLoader.getPlatformClassLoader())) {
            List<Object> loaded = new ArrayList<>();
            ServiceLoader.load(alone.loadClass(Connector.class.getName()), alone)
                    .forEach(loaded::add);

            assertEquals(listed, loaded.size());
        }
    }
}
