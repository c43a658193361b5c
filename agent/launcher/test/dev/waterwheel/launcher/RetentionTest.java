package dev.waterwheel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.guard.Runs;
import dev.waterwheel.launcher.state.Metadata;
import dev.waterwheel.launcher.state.Scrub;
import dev.waterwheel.launcher.tool.Answer;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.state.IncrementalKeyedStateHandle.HandleAndLocalPath;
import org.apache.flink.runtime.state.IncrementalRemoteKeyedStateHandle;
import org.apache.flink.runtime.state.KeyGroupRange;
import org.apache.flink.runtime.state.StreamStateHandle;
import org.apache.flink.runtime.state.filesystem.FileStateHandle;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.util.FileUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link Stored} and {@link Delete} with checkpoints that name files of earlier runs. */
class RetentionTest {
    private static final String ID = "00000000000000090000000000000007";
    private static final int SEEDS = Integer.getInteger("retention.seeds", 15);

    @TempDir
    File root;

    private File job;
    private Random random = new Random(0);

    /** The files that each checkpoint names. */
    private final Map<File, List<String>> named = new HashMap<>();

    @BeforeEach
    void begin() {
        job = new File(root, "job");
    }

    @AfterEach
    void end() {
        WatchedFiles.before = call -> {};
    }

    @Test
    void eachListedSnapshotKeepsItsFilesAndNothingElseStays() throws IOException {
        int borrowed = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            job = new File(root, "job-" + seed);
            random = new Random(seed);
            named.clear();
            History history = new History();
            try {
                for (int step = 0; step < 40; step++) {
                    history.next();
                    history.check();
                }
                borrowed += history.finish();
            } catch (AssertionError | IOException e) {
                throw new AssertionError("seed " + seed + ": " + history.events, e);
            }
        }
        assertTrue(borrowed > SEEDS / 2, "too few files outlive their run: " + borrowed);
    }

    /** The death of a JobManager. */
    private static final class Death extends Error {
        private static final long serialVersionUID = 1;
    }

    /** A run that writes as RocksDB does. */
    private final class Run {
        final String part;
        final List<String> state;
        final List<File> retained = new ArrayList<>();
        final int most = 1 + random.nextInt(3);
        int number;

        Run(String part, List<String> borrowed) {
            this.part = part;
            this.state = new ArrayList<>(borrowed);
        }

        String directory() {
            return "files/" + part.replace('/', '-') + "/";
        }

        void upload() throws IOException {
            state.add(put(directory() + new UUID(random.nextLong(), random.nextLong()), 1));
        }

        void checkpoint() throws IOException {
            state.removeIf(file -> random.nextInt(8) == 0); // compaction
            do {
                upload();
            } while (random.nextBoolean());
            retained.add(putCheckpoint(part, ++number, state));
            if (retained.size() > most) {
                File subsumed = retained.remove(0);
                FileUtils.deleteDirectory(subsumed);
                for (String file : named.remove(subsumed)) {
                    if (file.startsWith(directory())
                            && retained.stream().noneMatch(c -> named.get(c).contains(file))) {
                        Files.delete(new File(job, file).toPath());
                    }
                }
            }
            if (random.nextBoolean()) { // the next one is under way
                put(part + "/checkpoints/" + ID + "/chk-" + (number + 1) + "/state", 1);
            }
        }
    }

    /** Random events of a job. It prunes what flink/retain allows: nothing in use, and only beside a run with a checkpoint. */
    private final class History {
        final List<String> events = new ArrayList<>();
        int term = 1;
        int lastRun = 1;
        Run run = new Run("t1/r1", List.of());
        List<String> leaving = List.of();

        void next() throws IOException {
            switch (random.nextInt(8)) {
                case 0:
                    prune(false);
                    break;
                case 1:
                    prune(true);
                    break;
                case 2:
                    pruneAsOlderAgent();
                    break;
                default:
                    work();
            }
        }

        void work() throws IOException {
            int choice = run.retained.isEmpty() ? 0 : random.nextInt(10);
            if (choice < 6) {
                events.add("checkpoint");
                run.checkpoint();
                return;
            }
            File from = run.retained.get(run.retained.size() - 1);
            if (choice == 7) {
                List<File> all = complete();
                all.removeIf(checkpoint -> leaving.contains(partOf(checkpoint)));
                from = all.get(random.nextInt(all.size()));
            }
            if (choice >= 8) {
                term++;
                lastRun = 0;
            }
            run = new Run("t" + term + "/r" + ++lastRun, choice == 9 ? List.of() : named.get(from));
            events.add(List.of("edit", "rollback", "move", "failover").get(choice - 6) + " to " + run.part);
            if (random.nextBoolean()) {
                run.upload(); // object storage shows no directory of the run yet
            }
        }

        List<String> deletable() throws IOException {
            List<String> names = new ArrayList<>(new TreeSet<>(parts().keySet()));
            names.removeIf(name -> run.retained.isEmpty() || name.equals(run.part));
            return names;
        }

        /** The job works and changes between any two calls to the storage. */
        void prune(boolean dies) throws IOException {
            leaving = deletable();
            leaving.removeIf(name -> random.nextInt(3) == 0);
            events.add((dies ? "interrupted prune " : "prune ") + leaving);
            WatchedFiles.before = call -> {
                if (dies && !call.matches("(list|open) .*") && random.nextInt(5) == 0) {
                    throw new Death();
                }
                for (int left = random.nextInt(25) == 0 ? 1 + random.nextInt(4) : 0; left > 0; left--) {
                    work();
                }
            };
            try {
                delete(random.nextInt(4) == 0 ? -1 : 60_000, leaving);
                end();
                assertFalse(parts().keySet().removeAll(leaving), "a deleted part is still listed");
            } catch (Death e) {
                events.add("death");
            } finally {
                end();
                leaving = List.of();
            }
        }

        void pruneAsOlderAgent() throws IOException {
            for (String name : deletable()) {
                if (random.nextBoolean()) {
                    events.add("older agent deletes " + name);
                    FileUtils.deleteDirectory(new File(job, name));
                }
            }
        }

        List<File> complete() {
            return named.keySet().stream()
                    .filter(checkpoint -> new File(checkpoint, "_metadata").exists())
                    .sorted()
                    .collect(Collectors.toList());
        }

        void check() {
            for (File checkpoint : complete()) {
                named.get(checkpoint)
                        .forEach(file -> assertTrue(new File(job, file).exists(), checkpoint + " lacks " + file));
            }
            run.state.forEach(file -> assertTrue(new File(job, file).exists(), run.part + " lacks " + file));
        }

        /** Prunes all but the last run, and returns how many files of other runs stay. */
        int finish() throws IOException {
            run.checkpoint();
            delete(60_000, deletable());
            check();
            assertEquals(Set.of(run.part), parts().keySet());
            Set<String> needed = new TreeSet<>();
            complete().forEach(checkpoint -> needed.addAll(named.get(checkpoint)));
            needed.removeIf(file -> file.startsWith(run.directory()));
            assertEquals(needed.size(), stored().get("released").asInt());
            int count = needed.size();
            for (String file : List.copyOf(needed)) {
                needed.add(new File(file).getParent());
                needed.add(new File(file).getParent() + "/_released");
            }
            Set<String> left = files();
            left.removeIf(file -> (file + "/").startsWith(run.directory()));
            assertEquals(needed, left);
            return count;
        }
    }

    @Test
    void metadataThatCannotBeReadDeletesNothing() throws IOException {
        putCheckpoint("t1/r1", 1, List.of(put("files/t1-r1/a", 1)));
        File damaged = putCheckpoint("t2/r1", 2, List.of("files/t1-r1/a"));
        Files.writeString(new File(damaged, "_metadata").toPath(), "damaged");

        String why = assertThrows(IOException.class, () -> delete(60_000, List.of("t1/r1")))
                .getMessage();

        assertTrue(why.contains("chk-2/_metadata cannot be read") && why.contains("snapshot delete JOB t2/r1"), why);
        assertEquals(Set.of("t1/r1", "t2/r1"), parts().keySet());
        assertEquals(Set.of("files/t1-r1", "files/t1-r1/a"), files());
        delete(60_000, List.of("t1/r1", "t2/r1"));
        assertEquals(Set.of(), files());
    }

    @Test
    void withoutFilesToFreeNoMetadataIsRead() throws IOException {
        put("t1/r1/checkpoints/" + ID + "/shared/a", 1);
        putCheckpoint("t1/r2", 2, List.of(put("files/t1-r2/b", 1)));
        WatchedFiles.before = call -> assertFalse(call.startsWith("open"), call);

        delete(60_000, List.of("t1/r1"));

        assertEquals(Set.of("t1/r2"), parts().keySet());
    }

    @Test
    void aRunThatGetsTheSameNumberLosesNoFile() throws IOException {
        put("files/t1-r1/old", 1);
        File later = putCheckpoint("t1/r2", 2, List.of("files/t1-r1/old"));
        delete(60_000, List.of("t1/r1"));
        put("files/t1-r1/new", 1);
        FileUtils.deleteDirectory(later);

        delete(60_000, List.of());

        assertEquals(Set.of("files/t1-r1", "files/t1-r1/new"), files());
        assertEquals(1, parts().get("t1/r1").get("bytes").asInt());
    }

    @Test
    void aSweepWithoutTimeContinuesInTheNextCall() throws IOException {
        put("files/t1-r1/a", 1);
        put("files/t1-r1/b", 1);

        assertEquals(true, delete(-1000, List.of("t1/r1")).get("unfinished"));
        assertEquals(Set.of(), parts().keySet());
        assertEquals(false, delete(-1000, List.of()).get("unfinished"));
        assertEquals(Set.of(), files());
    }

    @Test
    void theToolsAnswerAsInTheExample() throws Exception {
        String text = Files.readString(new File("../../flink/testdata/retention.json").toPath());
        JsonNode example = Answer.JSON.readTree(text.replace("\"JOB", "\"file:" + job));
        put("files/t1-r1/named", 100);
        File checkpoint = putCheckpoint("t1/r3", 7, List.of("files/t1-r1/named"), "file:");
        Files.writeString(new File(job, "files/t1-r1/_released").toPath(), "named\nunnamed\n");
        byte[] metadata = Files.readAllBytes(new File(checkpoint, "_metadata").toPath());
        for (String name : (Iterable<String>) example.get("files")::fieldNames) {
            File file = new File(job, put(name, 0));
            Files.write(
                    file.toPath(),
                    Arrays.copyOf(metadata, example.get("files").get(name).asInt()));
            assertTrue(file.setLastModified(1000));
        }

        for (JsonNode call : example.get("calls")) {
            List<String> args = new ArrayList<>();
            call.get("args").forEach(arg -> args.add(arg.asText()));
            Path first = new Path(args.remove(0));
            String tool = call.get("tool").asText();
            Map<String, Object> answer = tool.equals("Stored")
                    ? Stored.list(first, 10)
                    : tool.equals("Delete")
                            ? Delete.parts(first, args, 60_000)
                            : Export.snapshot(first, new Path(args.get(0)));
            assertEquals(call.get("answer"), Answer.JSON.readTree(Answer.JSON.writeValueAsString(answer)));
        }
    }

    @Test
    void aSweepAsksForNoDeletedFileAgain() throws IOException {
        for (int i = 0; i < 20; i++) {
            put("files/t1-r1/table-" + i, 1);
        }
        WatchedFiles.MISSED.clear();

        delete(60_000, List.of("t1/r1"));

        assertEquals(Set.of(), files());
        assertFalse(WatchedFiles.MISSED.stream().anyMatch(name -> name.startsWith("table-")));
    }

    @Test
    void aScrubAnswersAsInTheExample() throws Exception {
        String text = Files.readString(new File("../../flink/testdata/scrub.json").toPath());
        JsonNode example = Answer.JSON.readTree(text.replace("\"JOB", "\"file:" + job));
        putCheckpoint("t1/r1", 6, List.of(put("files/t1-r1/kept", 1)), "file:");
        putCheckpoint("t1/r1", 7, List.of("files/t1-r1/kept", put("files/t1-r1/lost", 1)), "file:");
        Files.delete(new File(job, "files/t1-r1/lost").toPath());
        List<String> args = new ArrayList<>();
        example.get("args").forEach(arg -> args.add(arg.asText()));

        assertEquals(example.get("answer"), Answer.JSON.valueToTree(Scrub.ask(args, 0)));
    }

    @Test
    void aScrubOpensFilesWithinItsLimitAndSaysWhatItDoesNotKnow() throws Exception {
        File first = putCheckpoint("t1/r1", 1, List.of(put("files/t1-r1/archived", 1)), "watched:");
        File second = putCheckpoint("t1/r2", 2, List.of(put("files/t1-r2/archived", 1)), "watched:");
        WatchedFiles.before = call -> {
            if (call.matches("open .*/archived")) {
                throw new IOException("InvalidObjectState");
            }
        };

        JsonNode answer = Answer.JSON.valueToTree(
                Scrub.ask(List.of("j", "2", "1", "file:" + first, "file:" + second, "file:" + job + "/none"), 0));

        assertEquals("Unreadable", answer.at("/snapshots/0/damage/kind").asText());
        assertEquals("false", answer.at("/snapshots/1/opened").asText());
        assertTrue(answer.at("/snapshots/1/damage").isEmpty());
        assertTrue(answer.at("/snapshots/2").has("error"));
    }

    private Map<String, Object> delete(long budget, List<String> names) throws IOException {
        return Delete.parts(WatchedFiles.pathOf(job), names, budget);
    }

    private JsonNode stored() throws IOException {
        return Answer.JSON.valueToTree(Stored.list(new Path(job.toURI()), 1000));
    }

    private Map<String, JsonNode> parts() throws IOException {
        Map<String, JsonNode> parts = new LinkedHashMap<>();
        stored().get("stored").forEach(part -> parts.put(part.get("name").asText(), part));
        return parts;
    }

    private Set<String> files() throws IOException {
        try (Stream<java.nio.file.Path> all = Files.walk(new File(job, "files").toPath())) {
            return all.skip(1)
                    .map(file -> job.toPath().relativize(file).toString())
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private String partOf(File checkpoint) {
        return job.toPath().relativize(checkpoint.toPath()).subpath(0, 2).toString();
    }

    private String put(String name, int bytes) throws IOException {
        File file = new File(job, name);
        Files.createDirectories(file.getParentFile().toPath());
        Files.write(file.toPath(), new byte[bytes]);
        return name;
    }

    private File putCheckpoint(String part, int number, List<String> files) throws IOException {
        return putCheckpoint(
                part, number, files, List.of("file:", "file://", "watched:").get(random.nextInt(3)));
    }

    /** The first file is the meta handle, and each other one is shared or private. */
    private File putCheckpoint(String part, int number, List<String> files, String scheme) throws IOException {
        List<HandleAndLocalPath> shared = new ArrayList<>();
        List<HandleAndLocalPath> exclusive = new ArrayList<>();
        StreamStateHandle meta = null;
        for (String name : files) {
            File file = new File(job, name);
            StreamStateHandle handle = new FileStateHandle(new Path(scheme + file), file.length());
            if (meta == null) {
                meta = handle;
            } else {
                (random.nextInt(4) == 0 ? exclusive : shared).add(HandleAndLocalPath.of(handle, name));
            }
        }
        OperatorState state = Runs.state(new OperatorID(1, 1));
        state.putState(
                0,
                OperatorSubtaskState.builder()
                        .setManagedKeyedState(new IncrementalRemoteKeyedStateHandle(
                                new UUID(1, 1), KeyGroupRange.of(0, 127), number, shared, exclusive, meta))
                        .build());
        File metadata = new File(job, put(part + "/checkpoints/" + ID + "/chk-" + number + "/_metadata", 0));
        try (OutputStream out = Files.newOutputStream(metadata.toPath())) {
            Metadata.write(new CheckpointMetadata(number, List.of(state), List.of()), out);
        }
        named.put(metadata.getParentFile(), List.copyOf(files));
        return metadata.getParentFile();
    }
}
