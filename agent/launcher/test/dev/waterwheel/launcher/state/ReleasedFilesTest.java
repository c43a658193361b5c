package dev.waterwheel.launcher.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.util.Set;
import org.apache.flink.core.fs.Path;
import org.apache.flink.util.FileUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher of release eebb9ee4 wrote borrowed-eebb9ee4 on Flink 1.20. Run 2 has borrowed a file, and run 1 is deleted. */
class ReleasedFilesTest {
    @Test
    void aBorrowedFileStaysWhileACheckpointNamesIt(@TempDir File storage) throws Exception {
        Path job = new Path(new File(storage, "job").toURI());
        Path lender = new Path(job, "files/t1-r1");
        FileUtils.copy(new Path(getClass().getResource("borrowed-eebb9ee4").toURI()), job, false);
        assertFalse(RunFiles.read(lender).isPart());

        assertTrue(Sweep.plan(job, Set.of()).run(Long.MAX_VALUE));
        assertEquals(1, RunFiles.read(lender).released().size());

        assertTrue(Sweep.plan(job, Set.of("t1/r2")).run(Long.MAX_VALUE));
        assertFalse(new File(storage, "job/files/t1-r1").exists());
    }
}
