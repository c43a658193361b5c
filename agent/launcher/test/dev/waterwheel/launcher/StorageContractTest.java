package dev.waterwheel.launcher;

import static dev.waterwheel.launcher.TestedStorage.get;
import static dev.waterwheel.launcher.TestedStorage.put;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.fence.Fence;
import dev.waterwheel.launcher.fence.FenceSetup;
import dev.waterwheel.launcher.fence.Heartbeat;
import dev.waterwheel.launcher.fence.TermFiles;
import dev.waterwheel.launcher.guard.GraphStore;
import dev.waterwheel.launcher.guard.ProgramGraph;
import dev.waterwheel.launcher.jars.JarMissing;
import dev.waterwheel.launcher.jars.JarUnreachable;
import dev.waterwheel.launcher.jars.KeptFiles;
import dev.waterwheel.launcher.jars.Source;
import dev.waterwheel.launcher.state.Metadata;
import dev.waterwheel.launcher.state.SnapshotView;
import dev.waterwheel.launcher.storage.Address;
import dev.waterwheel.launcher.storage.Elsewhere;
import dev.waterwheel.launcher.storage.Snapshots;
import dev.waterwheel.launcher.storage.Storage;
import dev.waterwheel.launcher.storage.TrialWrite;
import dev.waterwheel.launcher.submit.MainRecord;
import dev.waterwheel.launcher.tool.Answer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.client.program.PackagedProgram;
import org.apache.flink.client.program.PackagedProgramUtils;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.checkpoint.CheckpointProperties;
import org.apache.flink.runtime.checkpoint.CompletedCheckpoint;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.runtime.state.filesystem.AbstractFsCheckpointStorageAccess;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.util.ExceptionUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What launcher, fence and witness need of a file system. By itself it tests "file"; e2e/storage runs it with each plugin. Tests
 * with the tag "server" need its proxy, which refuses calls by a word in their path.
 */
class StorageContractTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final ClassLoader CLASSES = StorageContractTest.class.getClassLoader();

    /** What the launcher of the release 3fdd00e9 wrote as run t2/r3, and as its witness of term 3. */
    private static final String RELEASED = "fence-3fdd00e9";

    /** The same of the release 6bb4da7f, for a run that started empty and whose fence has a limit. */
    private static final String RELEASED_WITH_PROGRESS = "fence-6bb4da7f";

    private final JobID id = new JobID();
    private final List<Heartbeat> heartbeats = new ArrayList<>();
    private Path job = TestedStorage.newJob();

    @AfterEach
    void endHeartbeats() {
        heartbeats.forEach(heartbeat -> heartbeat.end(JobStatus.SUSPENDED));
    }

    @Test
    void aMissingFileOrDirectoryIsNoError() throws Exception {
        assertNull(TermFiles.read(at("fences/t1.alive")));
        assertNull(GraphStore.read(job + "/t1/r1/checkpoints/" + id + "/chk-1"));
        assertEquals(0, Storage.list(job).length);
        assertEquals(0, tool(Stored.class, job).path("stored").size());
        assertEquals(
                "",
                tool(Newest.class, at("t1/r1/checkpoints/" + id), at("savepoints/t1-r1-1"))
                        .path("path")
                        .asText());
        assertEquals(0, tool(Ended.class, id, at("t1/r1/ended")).path("archive").size());
        assertEquals(1, tool(Delete.class, job, "t1/r1").path("deleted").asInt());
    }

    @Test
    void aRecordIsReplacedByAShorterOne() throws IOException {
        Path record = TermFiles.write(at("fences/t1.alive"), "a long text");
        assertEquals("a long text", TermFiles.read(record));

        TermFiles.write(record, "short");

        assertEquals("short", TermFiles.read(record));
        assertEquals(List.of("t1.alive"), new TermFiles(job, 1).names());
    }

    @Test
    void aRecordWithoutTextHasATimeAndCanBeDeleted() throws IOException {
        Path record = TermFiles.write(at("fences/t1.probe-2"), "");

        long distance =
                Math.abs(System.currentTimeMillis() - Storage.status(record).getModificationTime());
        assertTrue(distance < Duration.ofMinutes(10).toMillis(), distance + " ms from now");
        assertTrue(record.getFileSystem().delete(record, false));
        assertEquals(Set.of(), filesBelow(job));
    }

    @Test
    void aCheckWritesAndLeavesNoFile() throws IOException {
        TrialWrite.run(configOf(job));

        assertEquals(Set.of(), filesBelow(job));
    }

    @Test
    void theFenceDoesNotUseTheClassLoaderOfAnEarlierCall() throws Exception {
        witness("watch");

        assertEquals(CLASSES, Fence.within(LIMIT, () -> Thread.currentThread().getContextClassLoader()));
    }

    @Test
    void aTermWithoutAHeartbeatIsWatchedAndFenced() throws Exception {
        for (String how : List.of("watch", "fence")) {
            JsonNode look = witness(how);
            assertFalse(look.has("state"), look.toString());
            assertEquals(0, look.path("lastRun").asInt(-1));
        }
        assertTrue(TermFiles.fenced(new TermFiles(job, 2).names(), 2));
    }

    @Test
    void aWitnessSeesTheHeartbeatRepeatItsProbe() throws Exception {
        Heartbeat heartbeat = startHeartbeat(fenceOfRun(), () -> null);

        JsonNode look = awaitLook(seen -> seen.path("echo").asBoolean());
        assertEquals("running", look.path("state").asText());
        assertEquals(3, look.path("run").asInt());
        assertEquals(2000, look.path("every").asInt());

        assertTrue(heartbeat.end(JobStatus.CANCELED));
        assertNotEquals(
                look.path("beat"),
                awaitLook(seen -> seen.path("state").asText().equals("ended")).path("beat"));
    }

    @Test
    void theAgeOfAHeartbeatGrowsUntilItIsWrittenAgain() throws Exception {
        putReleasedFiles();
        Path alive = at("fences/t2.alive");
        long before = Storage.status(alive).getModificationTime();

        assertTrue(
                awaitLook(seen -> seen.path("age").asLong() >= 2000).path("age").asLong() < 10 * LIMIT.toMillis());
        TermFiles.write(alive, TermFiles.read(alive));

        assertTrue(Storage.status(alive).getModificationTime() >= before + 2000);
    }

    @Test
    void aWitnessDeletesOnlyTheProbesOfEarlierOnes() throws Exception {
        tool(Witness.class, job, 2, 3, "watch");
        tool(Witness.class, job, 2, 5, "watch");
        tool(Witness.class, job, 2, 4, "watch");

        assertEquals(Set.of("fences/t2.probe-4", "fences/t2.probe-5"), filesBelow(job));
    }

    @Test
    void aMarkerClosesTheGatesAndCancelsTheJob() throws Exception {
        Fence fence = fenceOfRun();
        assertEquals(List.of("t2.sinks"), fence.pass(LIMIT));

        witness("fence");
        long markedAt = Storage.status(at("fences/t2")).getModificationTime();
        witness("fence");

        assertEquals(markedAt, Storage.status(at("fences/t2")).getModificationTime());
        assertThrows(Fenced.class, () -> fence.pass(LIMIT));
        CountDownLatch canceled = new CountDownLatch(1);
        Heartbeat heartbeat = startHeartbeat(fence, () -> {
            canceled.countDown();
            return null;
        });
        assertTrue(canceled.await(LIMIT.toSeconds(), TimeUnit.SECONDS));
        assertFalse(heartbeat.end(JobStatus.CANCELED), "the checkpoints must be kept");
    }

    @Test
    void aWitnessReadsOriginStopAndVoid() throws Exception {
        Path origin = putSnapshot("t1/r1/checkpoints/" + id + "/chk-7", 7);
        Fence fence = fenceOfRun();
        fence.nextNumber = () -> 8;
        fence.beforeRestore(toRestore(origin, 7));
        Fence.expectStop(id, true);
        fence.beforeSnapshot(9);
        putSnapshot("t2/r3/checkpoints/" + id + "/chk-8", 8);

        JsonNode look = tool(Witness.class, job, 2, 2, "fence"); // its marker leaves term 2 open
        assertEquals(3, look.path("lastRun").asInt());
        assertEquals(origin, new Path(look.path("origin").asText()));
        assertTrue(look.path("stopping").asBoolean());

        fence.nextNumber = () -> 10;
        fence.beforeRestore(toRestore(origin, 7));
        assertFalse(witness("fence").path("stopping").asBoolean(true));
        assertEquals(
                "",
                tool(Newest.class, at("t2/r3/checkpoints/" + id), "")
                        .path("path")
                        .asText("none"));
    }

    @Test
    void aWitnessFollowsTheRecordOfCheckpointsElsewhere() throws Exception {
        assertFalse(witness("fence").has("savedElsewhere"));

        Path newest = putSnapshot("chosen/" + id + "/chk-10", 10);
        putSnapshot("chosen/" + id + "/chk-9", 9);
        Path record = at("t2/r3/checkpoints/" + id + "/" + Elsewhere.RECORD);
        put(record, newest.getParent().toString());
        JsonNode look = witness("fence");
        assertEquals(3, look.path("lastRun").asInt());
        assertTrue(look.path("savedElsewhere").asBoolean());
        assertEquals(newest, new Path(look.path("newestElsewhere").asText()));

        for (String unreadable :
                List.of("", "nowhere://bucket/" + id, at("missing/" + id).toString())) {
            put(record, unreadable);
            look = witness("fence");
            assertTrue(look.path("savedElsewhere").asBoolean(), unreadable);
            assertFalse(look.has("newestElsewhere"), unreadable);
        }
    }

    @Test
    void aWitnessLearnsThatAnotherJobHasContinuedTheState() throws Exception {
        Path deleted = job;
        Path savepoint = putSnapshot("savepoints/t2-r3-0/savepoint-a", 7);
        TermFiles.write(at("fences/t2.alive"), "{}");
        assertFalse(witness("fence").path("continued").asBoolean(true));

        job = TestedStorage.newJob();
        String undeleted = job.getName();
        Fence fence = fenceOfRun();
        fence.nextNumber = () -> 8;
        fence.beforeRestore(toRestore(savepoint, 7));

        job = deleted;
        assertTrue(witness("fence").path("continued").asBoolean());
        assertEquals(undeleted, TermFiles.read(at("fences/continued")));
        await(
                () -> { // a job that beats on was only copied; a bucket counts whole seconds
                    TermFiles.write(at("fences/t2.alive"), "{}");
                    return !witness("fence").path("continued").asBoolean();
                });
    }

    @Test
    void aWitnessReadsAnEmptyStart() throws Exception {
        Fence.register(id, setupOfRun(), true);
        Fence.of(id).nextNumber = () -> 1;
        Fence.of(id).beforeRestore(null);

        assertEquals(Address.NOTHING, witness("watch").path("origin").asText());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "{\"beat\":\"eeff1bf8-6a93", "null"})
    void aTornHeartbeatIsASilentOne(String torn) throws Exception {
        putReleasedFiles();
        put(at("fences/t2.alive"), torn);

        JsonNode first = witness("watch");
        assertEquals("running", first.path("state").asText());
        assertEquals(3, first.path("run").asInt());
        assertEquals(10_000, first.path("every").asInt());
        assertEquals(first.path("beat"), witness("watch").path("beat"));
    }

    @Test
    @Tag("file")
    void anEmptyHeartbeatIsAsOldAsItsFile() throws Exception {
        putReleasedFiles();
        java.io.File alive = new java.io.File(put(at("fences/t2.alive"), "").getPath());
        JsonNode fresh = witness("watch");
        assertTrue(alive.setLastModified(
                System.currentTimeMillis() - Duration.ofHours(1).toMillis()));

        JsonNode old = witness("watch");

        assertEquals("running", old.path("state").asText());
        assertEquals(1, Math.round(old.path("age").asLong() / 3_600_000.0));
        assertNotEquals(fresh.path("beat"), old.path("beat"));
    }

    @Test
    void aTornHeartbeatDoesNotCountForALaterRunWithoutAFence() throws Exception {
        putReleasedFiles();
        put(at("fences/t2.alive"), "{");
        putSnapshot("t2/r4/checkpoints/" + id + "/chk-20", 20);

        JsonNode look = witness("watch");

        assertEquals(4, look.path("lastRun").asInt());
        assertEquals(0, look.path("run").asInt(-1));
    }

    @Test
    void aWitnessReadsAReleasedRun() throws Exception {
        putReleasedFiles();
        assertTrue(witness("watch").path("echo").asBoolean());

        JsonNode look = witness("fence");

        assertEquals("running", look.path("state").asText());
        assertEquals(3, look.path("run").asInt());
        assertEquals(2000, look.path("every").asInt());
        assertEquals(3, look.path("lastRun").asInt());
        assertEquals(
                "s3://state/acme/clicks/t1/r1/checkpoints/" + new JobID(1, 2) + "/chk-7",
                look.path("origin").asText());
        assertTrue(look.path("stopping").asBoolean());
    }

    @Test
    void aWitnessReadsTheProgressAndEmptyStartOfAReleasedRun() throws Exception {
        putReleasedFiles(RELEASED_WITH_PROGRESS);
        assertTrue(witness("watch").path("echo").asBoolean());

        JsonNode look = witness("fence");

        assertEquals("running", look.path("state").asText());
        assertEquals(3, look.path("run").asInt());
        assertEquals(2000, look.path("every").asInt());
        assertEquals(3, look.path("lastRun").asInt());
        assertEquals(Address.NOTHING, look.path("origin").asText());
        assertTrue(look.path("stopping").asBoolean());
        assertTrue(look.path("limited").asBoolean());
        assertEquals("running", look.at("/progress/tasks").asText());
        assertEquals(2209, look.at("/progress/tasksFor").asInt());
        assertEquals(1202, look.at("/progress/sinceCheckpoint").asInt());
        assertEquals(10_000, look.at("/progress/checkpointEvery").asInt());
    }

    @ParameterizedTest
    @ValueSource(strings = {RELEASED, RELEASED_WITH_PROGRESS})
    void aRunObeysAReleasedWitness(String release) throws Exception {
        putReleasedFiles(release);
        Fence fence = fenceOfRun();
        assertEquals(List.of("t2.probe-3"), fence.setup.files().probes(fence.pass(LIMIT)));

        put(at("fences/t2"), releasedFiles(release).get("fences/t1"));

        assertThrows(Fenced.class, () -> fence.pass(LIMIT));
    }

    /** The release judges markers, probes, stops and voids by their names alone, and reads the other records. */
    @ParameterizedTest
    @ValueSource(strings = {RELEASED, RELEASED_WITH_PROGRESS})
    void theReleaseFindsItsNamesAndFields(String release) throws Exception {
        Map<String, byte[]> released = releasedFiles(release);
        tool(Witness.class, job, 1, 2, "fence");
        Fence fence = fenceOfRun();
        fence.nextNumber = () -> 9;
        fence.beforeRestore(null);
        Fence.expectStop(id, true);
        fence.beforeSnapshot(9);
        Path origin = putSnapshot("t1/r1/checkpoints/" + id + "/chk-8", 8);
        fence.beforeRestore(toRestore(origin, 8));
        Heartbeat heartbeat = startHeartbeat(fence, () -> null);
        awaitLook(seen -> seen.path("echo").asBoolean());
        heartbeat.end(JobStatus.SUSPENDED);

        for (String name : released.keySet()) {
            Path file = at(name.replace(new JobID(1, 2).toString(), id.toString()));
            assertTrue(file.getFileSystem().exists(file), name);
        }
        assertArrayEquals(released.get("fences/t2.sinks"), get(at("fences/t2.sinks")));
        assertEquals(origin.toString(), TermFiles.read(at("t2/r3/checkpoints/" + id + "/_origin")));
        JsonNode was = Answer.JSON.readTree(released.get("fences/t2.alive"));
        JsonNode is = Fence.within(LIMIT, () -> Answer.JSON.readValue(get(at("fences/t2.alive")), JsonNode.class));
        for (String field : List.of("run", "state", "probes", "every")) {
            assertEquals(was.get(field), is.get(field), field);
        }
        was.fieldNames().forEachRemaining(field -> assertTrue(is.has(field), field));
        was.path("progress")
                .fieldNames()
                .forEachRemaining(field -> assertTrue(is.path("progress").has(field), field));
    }

    @Test
    void snapshotsAreListedAndTheNewestIsFound() throws Exception {
        String checkpoints = "t1/r1/checkpoints/" + id;
        putSnapshot(checkpoints + "/chk-9", 9);
        Path newest = putSnapshot(checkpoints + "/chk-10", 10);
        put(at(checkpoints + "/chk-11/data"), "incomplete");
        assertEquals(
                newest,
                new Path(tool(Newest.class, at(checkpoints), "").path("path").asText()));

        Path savepoint = putSnapshot("savepoints/t1-r1-1/savepoint-a", 12);
        assertEquals(
                savepoint,
                new Path(tool(Newest.class, at(checkpoints), savepoint.getParent())
                        .path("path")
                        .asText()));
        assertEquals(savepoint, Snapshots.ofStop(job, 1, 1, 12));

        Map<String, JsonNode> parts = new TreeMap<>();
        tool(Stored.class, job)
                .path("stored")
                .forEach(part -> parts.put(part.path("name").asText(), part));
        assertEquals(Set.of("savepoints/t1-r1-1", "t1/r1"), parts.keySet());
        assertEquals(newest, new Path(parts.get("t1/r1").path("path").asText()));
        JsonNode saved = parts.get("savepoints/t1-r1-1");
        assertEquals(12, saved.path("number").asInt());
        assertEquals(
                get(new Path(savepoint, "_metadata")).length,
                saved.path("bytes").asInt());
        assertEquals(Snapshots.completedAt(savepoint), saved.path("at").asLong());
    }

    @Test
    void aSnapshotIsReadAndGetsAView() throws IOException {
        Path snapshot = putSnapshot("t1/r1/checkpoints/" + id + "/chk-5", 5);

        CheckpointMetadata metadata =
                State.read(at("t1/r1/checkpoints/" + id + "/chk-4").toString(), CLASSES);
        String view = SnapshotView.write(snapshot.toString(), metadata, Map.of());

        assertEquals(5, State.readExactly(view, CLASSES).getCheckpointId());
    }

    @Test
    void anExportCopiesSavepointPlanAndGraph() throws Exception {
        Path savepoint = putSnapshot("savepoints/t1-r2-1/savepoint-a", 4);
        put(new Path(savepoint, "data"), "state");
        put(at("plans/t1-r2.json"), "plan");
        ProgramGraph graph = new ProgramGraph();
        graph.program = "digest";
        GraphStore.write(job + "/t1/r2/checkpoints", new ProgramGraph());
        GraphStore.write(job + "/t1/r2/checkpoints", graph);
        assertEquals("digest", GraphStore.read(savepoint.toString()).program);
        Path copy = at("exported");
        put(new Path(copy, "data"), "st"); // of an export that was interrupted
        put(new Path(copy, "_plan.json"), "else");

        assertTrue(tool(Export.class, savepoint, copy).path("done").asBoolean());

        assertEquals(Set.of("_graph.json", "_metadata", "_plan.json", "data"), filesBelow(copy));
        assertEquals("state", TermFiles.read(new Path(copy, "data")));
        assertEquals("plan", TermFiles.read(new Path(copy, "_plan.json")));
        assertEquals("digest", GraphStore.read(copy.toString()).program);
        assertEquals(4, Snapshots.savepointNumber(copy));
        assertTrue(tool(Export.class, savepoint, copy).path("done").asBoolean());
        Path other = putSnapshot("savepoints/t1-r2-2/savepoint-b", 5);
        assertTrue(tool(Export.class, other, copy).path("occupied").asBoolean());
        assertFails("no complete savepoint", () -> tool(Export.class, at("savepoints/none"), copy));
    }

    @Test
    void aDeleteRemovesItsPartsWhollyAndNoOthers() throws Exception {
        putReleasedFiles();
        putSnapshot("t2/r3/checkpoints/" + id + "/chk-1", 1);
        put(at("t2/r3/checkpoints/" + id + "/shared/data"), "state");
        putSnapshot("t2/r30/checkpoints/" + id + "/chk-2", 2);
        putSnapshot("savepoints/t2-r3-1/savepoint-a", 3);

        assertEquals(
                2,
                tool(Delete.class, job, "t2/r3", "savepoints/t2-r3-1")
                        .path("deleted")
                        .asInt());

        assertEquals(Set.of("r30/checkpoints/" + id + "/chk-2/_metadata"), filesBelow(at("t2")));
        assertEquals(List.of("t2/r30"), tool(Stored.class, job).findValuesAsText("name"));
    }

    @Test
    void keptFilesAreReadBackAndPruned() throws IOException {
        KeptFiles kept = new KeptFiles(configOf(job), "jars");
        kept.write("old", new ByteArrayInputStream(new byte[] {1, 2, 3}));

        kept = new KeptFiles(configOf(job), "jars");
        assertEquals(3, kept.size("old"));
        try (Source source = kept.open("old")) {
            assertArrayEquals(new byte[] {1, 2, 3}, source.in.readAllBytes());
        }
        kept.write("new", new ByteArrayInputStream(new byte[] {4}));
        kept.prune(List.of("new"), 0);

        assertEquals(Set.of("jars/new"), filesBelow(job));
        assertThrows(JarMissing.class, () -> Source.open(job + "/jars/old", null));
    }

    @Test
    void theEndOfAJobIsReadFromItsArchive() throws Exception {
        Path archive = at("t1/r1/ended");
        put(new Path(archive, "cluster/jobs/" + id), "{\"archive\":[{\"path\":\"/jobs/overview\",\"json\":\"{}\"}]}");
        Configuration config = new Configuration();
        config.setString("jobmanager.archive.fs.dir", archive.toString());
        new MainRecord(config, id).write(Map.of("done", true));
        await(() -> {
            FileStatus written = Storage.status(new Path(archive, id + ".main"));
            return written != null && written.getLen() > 0;
        });

        assertEquals(
                List.of("/jobs/overview", "/main"),
                tool(Ended.class, id, archive).findValuesAsText("path"));
    }

    /** To Flink, a link to nothing is like an entry that is deleted during each list. */
    @Test
    @Tag("file")
    void aListThatLosesAnEntryIsNotEmpty() throws IOException {
        Path checkpoint = putSnapshot("t1/r1/checkpoints/" + id + "/chk-2", 2);
        Files.createSymbolicLink(
                java.nio.file.Path.of(checkpoint.getPath()).resolveSibling("chk-1"), java.nio.file.Path.of("gone"));

        assertFails("cannot be listed", () -> Snapshots.newestCheckpoint(checkpoint.getParent()));
    }

    @Test
    @Tag("server")
    void whatCannotBeReadIsNotMissing() {
        Path hidden = at("unreadable");

        assertThrows(IOException.class, () -> TermFiles.read(new Path(hidden, "fences/t2.alive")));
        assertThrows(IOException.class, () -> Storage.list(hidden));
        assertThrows(Exception.class, () -> Snapshots.savepointNumber(hidden));
        assertThrows(IOException.class, () -> GraphStore.read(hidden + "/t1/r1/checkpoints/" + id + "/chk-1"));
        assertThrows(JarUnreachable.class, () -> Source.open(hidden + "/job.jar", null));
        assertEquals(-1, new KeptFiles(configOf(hidden), "jars").size("job.jar"));
        assertFails("fence in the state storage", () -> tool(Witness.class, hidden, 2, 3, "watch"));
    }

    @Test
    @Tag("server")
    void whatCannotBeWrittenIsAnError() throws IOException {
        job = at("unwritable");

        assertFails("cannot be written", () -> TrialWrite.run(configOf(job)));
        assertFails("fence in the state storage", () -> witness("fence"));
        assertFails("fence in the state storage", () -> fenceOfRun().pass(LIMIT));
    }

    @Test
    @Tag("server")
    void aRefusedDeleteIsAnError() throws Exception {
        Path savepoint = putSnapshot("savepoints/undeletable/savepoint-a", 1);
        put(new Path(savepoint, "data"), "state");
        put(at("t1/r1/undeletable/data"), "state");

        assertFails("_metadata cannot be deleted", () -> tool(Delete.class, job, "savepoints/undeletable"));
        assertFails("t1/r1 cannot be deleted", () -> tool(Delete.class, job, "t1/r1"));

        assertEquals(Set.of("_metadata", "data"), filesBelow(savepoint));
    }

    /** Between a delete and a write, a witness would find no heartbeat. */
    @Test
    @Tag("server")
    void anOverwriteDeletesNothing() throws IOException {
        Path record = TermFiles.write(at("undeletable/t1.alive"), "first");

        TermFiles.write(record, "second");

        assertEquals("second", TermFiles.read(record));
    }

    private Path at(String below) {
        return new Path(job, below);
    }

    private static Configuration configOf(Path job) {
        return new Configuration()
                .set(CheckpointingOptions.CHECKPOINTS_DIRECTORY, job + "/t1/r1/checkpoints")
                .set(CheckpointingOptions.SAVEPOINT_DIRECTORY, job + "/savepoints");
    }

    private Fence fenceOfRun() {
        Fence.register(id, setupOfRun(), false);
        return Fence.of(id);
    }

    private FenceSetup setupOfRun() {
        FenceSetup setup = new FenceSetup();
        setup.directory = job + "/t2/r3/checkpoints";
        setup.beatMillis = 2000;
        setup.prefixes.add("clicks-2-tx");
        return setup;
    }

    private Heartbeat startHeartbeat(Fence fence, Callable<?> cancel) {
        Heartbeat heartbeat = new Heartbeat(fence, cancel, () -> {
            throw new IOException("no Flink runs the job");
        });
        heartbeats.add(heartbeat);
        return heartbeat;
    }

    /** A look of term 3 at term 2. */
    private JsonNode witness(String how) throws Exception {
        return tool(Witness.class, job, 2, 3, how);
    }

    private JsonNode awaitLook(Predicate<JsonNode> wanted) throws Exception {
        JsonNode[] look = new JsonNode[1];
        await(() -> wanted.test(look[0] = witness("watch")));
        return look[0];
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        for (long began = System.nanoTime(); !condition.call(); LockSupport.parkNanos(100_000_000)) {
            assertTrue(System.nanoTime() - began < LIMIT.toNanos(), "not within " + LIMIT);
        }
    }

    /** Runs a tool as Flink's call for a plan does, and returns its answer. */
    private static JsonNode tool(Class<?> tool, Object... args) throws Exception {
        try (PackagedProgram program = PackagedProgram.newBuilder()
                .setEntryPointClassName(tool.getName())
                .setArguments(Stream.of(args).map(String::valueOf).toArray(String[]::new))
                .build()) {
            StreamGraph plan =
                    (StreamGraph) PackagedProgramUtils.getPipelineFromProgram(program, new Configuration(), 1, false);
            return Answer.JSON.readTree(plan.getJobName());
        }
    }

    private static void assertFails(String words, Executable call) {
        Exception error = assertThrows(Exception.class, call);
        assertTrue(
                ExceptionUtils.findThrowableWithMessage(error, words).isPresent(),
                ExceptionUtils.stringifyException(error));
    }

    private Path putSnapshot(String below, long number) throws IOException {
        ByteArrayOutputStream metadata = new ByteArrayOutputStream();
        Metadata.write(new CheckpointMetadata(number, List.of(), List.of()), metadata);
        return put(at(below + "/_metadata"), metadata.toByteArray()).getParent();
    }

    private CompletedCheckpoint toRestore(Path snapshot, long number) throws IOException {
        return new CompletedCheckpoint(
                id,
                number,
                0,
                0,
                Map.of(),
                null,
                CheckpointProperties.forSavepoint(false, SavepointFormatType.CANONICAL),
                AbstractFsCheckpointStorageAccess.resolveCheckpointPointer(snapshot.toString()),
                null);
    }

    private void putReleasedFiles() throws Exception {
        putReleasedFiles(RELEASED);
    }

    private void putReleasedFiles(String release) throws Exception {
        for (Map.Entry<String, byte[]> file : releasedFiles(release).entrySet()) {
            put(at(file.getKey()), file.getValue());
        }
    }

    private static Map<String, byte[]> releasedFiles(String release) throws Exception {
        java.nio.file.Path root = java.nio.file.Path.of(
                StorageContractTest.class.getResource(release).toURI());
        Map<String, byte[]> files = new TreeMap<>();
        try (Stream<java.nio.file.Path> all = Files.walk(root)) {
            for (java.nio.file.Path file : all.filter(Files::isRegularFile).collect(Collectors.toList())) {
                files.put(root.relativize(file).toString(), Files.readAllBytes(file));
            }
        }
        return files;
    }

    /** Their paths from the directory. */
    private static Set<String> filesBelow(Path directory) throws IOException {
        Set<String> files = new TreeSet<>();
        for (FileStatus status : Storage.list(directory)) {
            String name = status.getPath().getName();
            if (status.isDir()) {
                filesBelow(status.getPath()).forEach(below -> files.add(name + "/" + below));
            } else {
                files.add(name);
            }
        }
        return files;
    }
}
