package dev.waterwheel.launcher;

import static dev.waterwheel.launcher.DeletedContractTest.CHECKPOINTS;
import static dev.waterwheel.launcher.DeletedContractTest.namesIn;
import static dev.waterwheel.launcher.DeletedContractTest.partsOf;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.waterwheel.launcher.fence.LastRun;
import java.io.IOException;
import java.util.List;
import org.apache.flink.core.fs.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads a job that e2e/storage has prepared in a bucket with versions. That test counts the requests. */
@Tag("server")
class DeleteMarkersTest {
    private final Path job = new Path(TestedStorage.newJob().getParent(), "prepared");

    @Test
    void onlyWhatExistsIsListed() throws IOException {
        Path checkpoints = new Path(job, "t1/r2" + CHECKPOINTS);

        assertEquals(List.of("files", "savepoints", "t1"), namesIn(job));
        assertEquals(List.of("savepoints/t1-r2-asked-1", "t1/r2"), partsOf(job));
        assertEquals(List.of("chk-500"), namesIn(checkpoints));
        assertEquals(checkpoints + "/chk-500", Newest.find(checkpoints, null).get("path"));
        assertEquals(2, LastRun.of(job, 1).number);
    }
}
