package dev.waterwheel.sql.keep;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.Edit;
import dev.waterwheel.sql.connectors.InputPast;
import dev.waterwheel.sql.connectors.Past;
import dev.waterwheel.sql.replay.Pasts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

@Tag("slow")
class ReplayTest {
    private static final String CARTS =
            "CREATE TABLE carts (firm STRING, id BIGINT, cents BIGINT, p AS PROCTIME(), ts AS TO_TIMESTAMP_LTZ(id, 0), WATERMARK FOR ts AS ts) "
                    + "WITH ('connector' = 'filesystem', 'path' = '/nowhere/carts', 'format' = 'json');";
    private static final String LARGEST = "INSERT INTO by_key SELECT firm, MAX(cents) %s FROM carts GROUP BY firm;";
    private static final String BALANCES = "INSERT INTO printed SELECT firm, SUM(cents) FROM carts GROUP BY firm;";
    private static final String ONE_MORE_AGGREGATE = CARTS + String.format(LARGEST, "{|+ COUNT(*)}");

    private static Edit over(String topic, Edit edit) {
        Past past = new Past(topic.equals("silent") ? Past.Kind.SILENT : Past.Kind.LOG);
        past.system = "Kafka";
        past.addPartition("carts-0", 0, topic.equals("aged") ? 40 : 0, 9000, topic.equals("huge") ? 1L << 40 : 100);
        if (topic.equals("spread")) {
            past.addPartition("carts-1", 0, 0, 7000, 5);
        }
        edit.pasts = source -> past;
        return edit;
    }

    private static Verdict replayed(Edit edit, String... losing) {
        Consent consent = new Consent(edit.verdict(Edit.NO_CONSENT).id, Consent.REPLAY, true);
        consent.loseHistory = List.of(losing);
        return edit.verdict(consent).taken();
    }

    private static Consent request(String id) {
        Consent consent = new Consent(id, Consent.REPLAY, false);
        consent.requested = true;
        return consent;
    }

    private static void assertSays(String wanted, String text) {
        assertTrue(text.contains(wanted), "want \"" + wanted + "\" in: " + text);
    }

    @TestFactory
    Stream<DynamicTest> eachLineSaysWhatAReplayDoes() throws IOException {
        return Files.readAllLines(Path.of("test/dev/waterwheel/sql/replays.sql")).stream()
                .skip(1)
                .map(line -> DynamicTest.dynamicTest(line, () -> {
                    String[] parts = line.replaceFirst(" ", " => ").split(" => ");
                    assertSays(
                            "; a replay " + parts[2],
                            over(parts[0], new Edit(CARTS + parts[1])).lines(Edit.NO_CONSENT));
                }));
    }

    @Test
    void aStatementThatSharesTheSourceKeepsItsStateAndItsReader() {
        Edit edit = over("whole", new Edit(ONE_MORE_AGGREGATE + BALANCES));
        assertSays("ways: replay, empty]", edit.refusal());
        Verdict verdict = replayed(edit);
        assertEquals(List.of("GroupAggregate", "source carts"), Edit.kept(verdict));

        String renamed = (BALANCES + String.format(LARGEST, "+ COUNT(*)")).replace("by_key", "dropped");
        Verdict later = new Edit(edit.saved(verdict), CARTS + renamed).verdict(Edit.NO_CONSENT);
        assertEquals(List.of("GroupAggregate", "GroupAggregate", "source carts", "source carts"), Edit.kept(later));
    }

    @Test
    void aLossOfHistoryNeedsItsConsentAndIsRemembered() {
        Edit edit = over("aged", new Edit(ONE_MORE_AGGREGATE + BALANCES));
        assertTrue(edit.refusal().matches(".*these lose history: by_key\\. .*ways: empty]"), edit.refusal());
        assertTrue(replayed(edit).refuses());
        assertTrue(replayed(edit, "printed").refuses());

        String lines = new Edit(
                        edit.saved(replayed(edit, "by_key")), CARTS + String.format(LARGEST, "+ COUNT(*)") + BALANCES)
                .lines(Edit.NO_CONSENT);
        assertSays("by_key: keeps its state; it was replayed without what came before 1970-01-01 00:00:09Z", lines);
        assertSays("printed: keeps its state, as if", lines);
    }

    @Test
    void skippedRecordsNeedNoConsentUnlessSomeAreNotKnown() {
        Edit edit = over("whole", new Edit(ONE_MORE_AGGREGATE));
        InputPast input = edit.pasts.apply(null).input;
        input.skipped = 2;
        input.places = "carts:0:7+9";
        assertSays("2 records of source carts that a seek has skipped (carts:0:7+9)", edit.lines(Edit.NO_CONSENT));
        assertFalse(replayed(edit).refuses());

        input.cut = 1;
        assertSays("skipped records of source carts that are not known", edit.lines(Edit.NO_CONSENT));
        assertTrue(replayed(edit).refuses());
        assertFalse(replayed(edit, "by_key").refuses());
    }

    @Test
    void aStatementThatCannotKeepItsReaderNeedsItsOwnConsent() {
        Edit edit = over("whole", new Edit((ONE_MORE_AGGREGATE + BALANCES).replace("'filesystem'", "'oracle-cdc'")));
        assertTrue(edit.lines(Edit.NO_CONSENT).matches("(?s).*INTO printed: [^\n]*a replay loses its state.*"));
        assertTrue(replayed(edit, "by_key").refuses());
        assertEquals(List.of(), Edit.kept(replayed(edit, "printed")));
    }

    @Test
    void onlyAnotherPlaceMakesATableNew() {
        String audit = CARTS
                + "CREATE TABLE {audit|log} (k STRING, {v|w} BIGINT) WITH ('connector' = 'oracle', 'table-name' = '%s');"
                + "INSERT INTO {audit|log} SELECT firm, {SUM|MAX}(cents) FROM carts GROUP BY firm";
        assertTrue(
                replayed(over("whole", new Edit(String.format(audit, "audit")))).refuses());
        assertFalse(replayed(over("whole", new Edit(String.format(audit, "{audit|audit_2}"))))
                .refuses());
    }

    @Test
    void aSourceMustBeKnownToReadAgain() {
        Edit edit = new Edit("INSERT INTO printed SELECT firm, {SUM|MAX}(cents) FROM orders GROUP BY firm");
        edit.pasts = new Pasts(edit.before, edit.snapshot, -1);
        assertSays("source orders is not known to read its rows again", edit.refusal());
    }

    @Test
    void keysOfAnEarlierEditAreRemembered() {
        String total = CARTS + "INSERT INTO by_key SELECT firm, SUM(cents) FROM carts WHERE cents > %s GROUP BY firm";
        Edit narrowed = new Edit(String.format(total, "{1|9}"));
        Edit later =
                over("whole", new Edit(narrowed.saved(narrowed.verdict(Edit.NO_CONSENT)), String.format(total, "9")));
        assertSays("no longer writes (in an earlier edit the filter", later.lines(Edit.NO_CONSENT));
    }

    @Test
    void aRequestReplaysWhatIsRightOnlyFromAnEditOn() {
        String doubled = CARTS + String.format(LARGEST, "* 2") + BALANCES;
        Edit edit = new Edit(CARTS + String.format(LARGEST, "* {3|2}") + BALANCES);
        Edit later = over("whole", new Edit(edit.saved(edit.verdict(Edit.NO_CONSENT)), doubled));
        assertSays("from now on: an earlier edit", later.lines(Edit.NO_CONSENT));
        Verdict verdict = later.verdict(request("first")).taken();
        assertEquals(List.of("GroupAggregate", "source carts"), Edit.kept(verdict));

        Edit restart = over("whole", new Edit(later.saved(verdict), doubled));
        assertEquals(Set.of(), restart.verdict(Edit.NO_CONSENT).partial());
        assertEquals(4, Edit.kept(restart.verdict(request("first")).taken()).size(), "a request counts once");
        Verdict ofAll = restart.verdict(request("second")).taken();
        assertEquals(List.of(), Edit.kept(ofAll));
        assertEquals(1, ofAll.replay.sources().size(), "statements that are replayed together share a reader again");
    }
}
