package dev.waterwheel.launcher;

import static dev.waterwheel.launcher.TestedStorage.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.waterwheel.launcher.storage.Storage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.core.fs.Path;
import org.junit.jupiter.api.Test;

/** What was deleted is gone, also from a bucket with versions. e2e/storage runs it with each plugin. */
class DeletedContractTest {
    static final String CHECKPOINTS = "/checkpoints/" + "0".repeat(32);

    private final Path job = TestedStorage.newJob();

    @Test
    void aDeletedRunIsNoPart() throws IOException {
        put(new Path(job, "t1/r1" + CHECKPOINTS + "/chk-1/data"), "state");
        put(new Path(job, "savepoints/t1-r1-0/savepoint-a/data"), "state");
        put(new Path(job, "t1/r2" + CHECKPOINTS + "/chk-1/_metadata"), "state");

        Delete.parts(job, List.of("t1/r1", "savepoints/t1-r1-0"), Long.MAX_VALUE / 2);

        assertEquals(List.of("t1/r2"), partsOf(job));
        assertNull(Storage.status(new Path(job, "t1/r1")));
    }

    @Test
    void aDeletedJobHasNoEntry() throws IOException {
        put(new Path(job, "t1/r1" + CHECKPOINTS + "/chk-1/_metadata"), "state");

        Storage.delete(job);

        assertEquals(List.of(), namesIn(job));
    }

    /** Retention has to find it, or its markers would stay for ever. */
    @Test
    void aRunWithoutFilesIsAPartUntilItIsDeleted() throws IOException {
        Path shared = new Path(job, "t1/r1" + CHECKPOINTS + "/shared");
        shared.getFileSystem().mkdirs(shared);
        boolean hasMarker = Storage.status(shared) != null; // Some plugins write none.
        assertEquals(hasMarker ? List.of("t1/r1") : List.of(), partsOf(job));

        Delete.parts(job, List.of("t1/r1"), Long.MAX_VALUE / 2);

        assertEquals(List.of(), partsOf(job));
    }

    static List<String> namesIn(Path directory) throws IOException {
        return Stream.of(Storage.list(directory))
                .map(entry -> entry.getPath().getName())
                .sorted()
                .collect(Collectors.toList());
    }

    static List<String> partsOf(Path job) throws IOException {
        List<?> parts = (List<?>) Stored.list(job, 100).get("stored");
        return parts.stream()
                .map(part -> (String) ((Map<?, ?>) part).get("name"))
                .sorted()
                .collect(Collectors.toList());
    }
}
