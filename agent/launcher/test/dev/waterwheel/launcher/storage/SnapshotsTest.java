package dev.waterwheel.launcher.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.waterwheel.launcher.Newest;
import dev.waterwheel.launcher.SharedCases;
import dev.waterwheel.launcher.Stored;
import dev.waterwheel.launcher.fence.LastRun;
import dev.waterwheel.launcher.fence.TermFiles;
import dev.waterwheel.launcher.tool.Answer;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.checkpoint.Checkpoints;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** What {@link Snapshots} and the tools that use it find in a job's directory. */
class SnapshotsTest {
    private static final String FIRST_JOB = "00000000000000090000000000000007";
    private static final String LATER_JOB = "000000000000000a0000000000000007";
    private static final String RUN_1 = "t1/r1/checkpoints/" + FIRST_JOB;
    private static final String RUN_2 = "t1/r2/checkpoints/" + FIRST_JOB;
    private static final String STOP = "savepoints/t1-r1-0";

    @TempDir
    File job;

    @TestFactory
    Stream<DynamicTest> newestCheckpoint() throws IOException {
        return SharedCases.of("newest.json", "cases")
                .map(c -> dynamicTest(c.get("name").asText(), () -> {
                    String directory = c.get("name").asText();
                    for (JsonNode file : c.get("files")) {
                        write(directory + "/" + file.asText(), metadata(1));
                    }
                    for (JsonNode file : c.path("damaged")) {
                        write(directory + "/" + file.asText(), new byte[0]);
                    }
                    Path newest = Snapshots.newestCheckpoint(at(directory));
                    assertEquals(c.get("newest").asLong(), newest == null ? 0 : Snapshots.number(newest));
                }));
    }

    @Test
    void aNumberThatCannotBeReadIsAnError() throws IOException {
        assertThrows(IOException.class, () -> Snapshots.savepointNumber(at(STOP + "/s")));
        for (String damage : List.of("", "this is not a snapshot")) {
            write(STOP + "/s/_metadata", damage.getBytes(StandardCharsets.UTF_8));
            assertThrows(IOException.class, () -> Snapshots.ofStop(at("."), 1, 1, 5));
        }
    }

    /** A loop of links fails as a missing permission does, also for root. */
    @Test
    void aCheckpointThatCannotBeReadIsNotPassedOver() throws IOException {
        snapshot(RUN_1 + "/chk-7", 7, 0);
        java.nio.file.Path metadata = write(RUN_1 + "/chk-8/state", new byte[0]).resolveSibling("_metadata");
        Files.createSymbolicLink(metadata, metadata);
        assertThrows(IOException.class, () -> Snapshots.newestCheckpoint(at(RUN_1)));
    }

    @Test
    void onlyADirectoryThatTheProgramChoseIsRecorded() {
        Path expected = new Path("file:///state/" + RUN_1);
        assertEquals(Optional.empty(), Elsewhere.directoryOf("file:/state/" + RUN_1 + "/chk-1", expected));
        assertEquals(Optional.empty(), Elsewhere.directoryOf("<checkpoint-not-externally-addressable>", expected));
        assertEquals(
                Address.parse("s3://own/" + FIRST_JOB),
                Elsewhere.directoryOf("s3://own/" + FIRST_JOB + "/chk-1", expected));
    }

    @Test
    void checkpointsElsewhereAreFoundByTheirRecord() throws IOException {
        String chosen = "my state/" + FIRST_JOB;
        snapshot(chosen + "/chk-9", 9, 0);
        snapshot(chosen + "/chk-10", 10, 0);
        write(RUN_1 + "/_void-9-11", new byte[0]);
        TermFiles.write(at(RUN_1 + "/_elsewhere"), Address.of(at(chosen)).toString());
        assertEquals(
                Address.of(at(chosen + "/chk-9")).toString(),
                Newest.find(at(RUN_1), null).get("path"));

        for (String unusable : List.of("my state", "missing/" + FIRST_JOB)) {
            TermFiles.write(at(RUN_1 + "/_elsewhere"), at(unusable).toString());
            assertThrows(IOException.class, () -> Newest.find(at(RUN_1), null));
        }
    }

    @Test
    void theLastStopCounts() throws IOException {
        for (int stop = 0; stop < 12; stop++) {
            snapshot("savepoints/t1-r1-" + stop + "/s", 20 + stop, 0);
        }
        assertEquals("t1-r1-11", Snapshots.ofStop(at("."), 1, 1, 5).getParent().getName());
        assertEquals("t1-r1-11", Snapshots.ofStop(at("."), 1, 1, 31).getParent().getName());
        assertEquals(null, Snapshots.ofStop(at("."), 1, 1, 32));
    }

    @Test
    void aCheckpointAfterAFailedStopIsNewerThanItsSavepoint() throws IOException {
        snapshot(RUN_1 + "/chk-7", 7, 0);
        snapshot(STOP + "/s", 8, 0);
        assertEquals(Map.of("path", address(STOP + "/s"), "savepoint", true), Newest.find(at(RUN_1), at(STOP)));
        snapshot(RUN_1 + "/chk-9", 9, 0);
        assertEquals(Map.of("path", address(RUN_1 + "/chk-9"), "savepoint", false), Newest.find(at(RUN_1), at(STOP)));
    }

    @Test
    void theListTellsWhereAStopStands() throws IOException {
        snapshot(RUN_1 + "/chk-7", 7, 0);
        write(RUN_1 + "/_void-7-9", new byte[0]);
        snapshot(STOP + "/s", 8, 0);
        snapshot("savepoints/t1-r1-1/s", 9, 0);
        write("savepoints/t1-r1-2/s/_metadata", new byte[0]);
        Map<String, JsonNode> parts = stored(10);
        assertEquals(
                "8 true", parts.get(STOP).get("number") + " " + parts.get(STOP).get("void"));
        assertEquals(9, parts.get("savepoints/t1-r1-1").get("number").asLong());
        assertEquals(false, parts.get("savepoints/t1-r1-1").get("void").asBoolean());
        assertEquals(0, parts.get("savepoints/t1-r1-2").get("number").asLong(), "a damaged one has no number");
    }

    @Test
    void theLimitKeepsTheLastRunWhateverItsFileTimes() throws IOException {
        snapshot(RUN_2 + "/chk-9", 9, 1_000);
        snapshot("savepoints/t1-r2-0/s", 10, 2_000);
        snapshot(RUN_1 + "/chk-7", 7, 3_000);
        snapshot("savepoints/t1-r2-asked-1/s", 8, 4_000);
        assertEquals(
                List.of("savepoints/t1-r2-asked-1", "savepoints/t1-r2-0", "t1/r2"),
                List.copyOf(stored(3).keySet()));
    }

    @Test
    void aLaterJobOfTheProgramIsNotTheRunsState() throws IOException {
        snapshot(RUN_1 + "/chk-7", 7, 1_000);
        snapshot("t1/r1/checkpoints/" + LATER_JOB + "/chk-8", 8, 2_000);
        assertEquals(
                address(RUN_1 + "/chk-7"), stored(10).get("t1/r1").get("path").asText());
    }

    @Test
    void theOriginIsASnapshotOrNothingOrNotKnown() throws IOException {
        snapshot(RUN_1 + "/chk-7", 7, 0);
        assertEquals(1, LastRun.of(at("."), 1).number);
        assertEquals("", LastRun.of(at("."), 1).origin);
        Map<String, String> origins = Map.of(
                "file:///s/chk-7/_metadata", "file:/s/chk-7", Address.NOTHING, Address.NOTHING, "", "", "fil", "");
        for (Map.Entry<String, String> origin : origins.entrySet()) {
            write(RUN_2 + "/_origin", origin.getKey().getBytes(StandardCharsets.UTF_8));
            LastRun last = LastRun.of(at("."), 1);
            assertEquals(2, last.number);
            assertEquals(origin.getValue(), last.origin);
        }
    }

    @Test
    void anOriginThatCannotBeReadIsAnError() throws IOException {
        write(RUN_2 + "/_origin/in-place-of-a-file", new byte[0]);
        assertThrows(IOException.class, () -> LastRun.of(at("."), 1));
    }

    private Map<String, JsonNode> stored(int limit) throws IOException {
        JsonNode answer = Answer.JSON.valueToTree(Stored.list(at("."), limit));
        Map<String, JsonNode> parts = new LinkedHashMap<>();
        answer.get("stored").forEach(part -> parts.put(part.get("name").asText(), part));
        return parts;
    }

    private Path at(String name) {
        return new Path("file://" + job + "/" + name);
    }

    private String address(String name) {
        return "file:" + job + "/" + name;
    }

    private void snapshot(String name, long number, long writtenAt) throws IOException {
        Files.setLastModifiedTime(write(name + "/_metadata", metadata(number)), FileTime.fromMillis(writtenAt));
    }

    private static byte[] metadata(long number) {
        return ByteBuffer.allocate(16)
                .putInt(Checkpoints.HEADER_MAGIC_NUMBER)
                .putInt(4)
                .putLong(number)
                .array();
    }

    private java.nio.file.Path write(String name, byte[] content) throws IOException {
        java.nio.file.Path file = job.toPath().resolve(name);
        Files.createDirectories(file.getParent());
        return Files.write(file, content);
    }
}
