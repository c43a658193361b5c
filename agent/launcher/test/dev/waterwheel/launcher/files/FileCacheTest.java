package dev.waterwheel.launcher.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileCacheTest {
    @TempDir
    Path disk;

    private FileCache cache;

    @BeforeEach
    void createCache() {
        cache = new FileCache(disk.resolve("fetched"));
    }

    private StateFile stored(String name, String content) throws IOException {
        Files.writeString(disk.resolve(name), content);
        return named(name, content.length());
    }

    private StateFile named(String name, long bytes) {
        return new StateFile(
                new org.apache.flink.core.fs.Path(disk.resolve(name).toUri()), bytes, "chk_7/backend/" + name);
    }

    @Test
    void itFollowsTheNewestCheckpoint() throws Exception {
        StateFile compacted = stored("a", "old");
        StateFile kept = stored("b", "keeps");
        cache.want(List.of(compacted, kept));
        Path dropped = cache.download(compacted).await();
        cache.download(kept).await();

        FetchProgress progress = cache.want(List.of(kept, stored("c", "merged")));
        assertEquals(List.of(11L, 6L), List.of(progress.bytes, progress.missing));
        assertFalse(Files.exists(dropped));
        assertEquals("keeps", Files.readString(cache.download(kept).await()));
    }

    @Test
    void aFileOfAnotherSizeIsNotTakenAndIsTriedAgain() throws Exception {
        stored("a", "cut");
        StateFile whole = named("a", 5);
        cache.want(List.of());
        assertThrows(IOException.class, () -> cache.download(whole).await());
        stored("a", "whole");
        assertEquals("whole", Files.readString(cache.download(whole).await()));
    }

    @Test
    void aFailedReadCountsUntilTheFileIsHere() throws Exception {
        StateFile file = named("a", 5);
        cache.want(List.of());
        for (int tries = 0; tries < 3; tries++) {
            assertThrows(IOException.class, () -> cache.download(file).await());
        }
        stored("a", "whole");
        FetchProgress progress = cache.want(List.of(file));
        assertEquals(List.of(true, file.path.toString()), List.of(progress.failing, progress.unreadable));
        cache.download(file).await();
        assertFalse(cache.want(List.of(file)).failing);
    }

    @Test
    void withoutRoomItKeepsNothing() throws Exception {
        StateFile small = stored("a", "small");
        cache.want(List.of(small));
        Path fetched = cache.download(small).await();
        assertTrue(cache.want(List.of(small, named("huge", cache.usableBytes()))).diskFull);
        assertFalse(Files.exists(fetched));
    }

    @Test
    void aRestoreLosesNoFileToALaterFetch() throws Exception {
        StateFile file = stored("a", "needed");
        assertFalse(cache.beginRestore(List.of(file)));
        Path fetched = cache.download(file).await();
        cache.want(List.of());
        assertTrue(Files.exists(fetched));
    }

    @Test
    void aLocalCheckpointSparesTheDownload() throws Exception {
        Path slot = disk.resolve("local/aid_1");
        Path local = Files.createDirectories(slot.resolve("jid_1/vtx_1_sti_0/chk_7/backend"))
                .resolve("a");
        Files.writeString(local, "local");
        cache.local.noteAllocations(new File[] {slot.toFile()});
        assertEquals(0, cache.want(List.of(named("a", 5))).missing);
        Path linked = cache.download(named("a", 5)).await();
        assertTrue(Files.isSameFile(local, linked));

        cache.local.dropTasksThatEndedAt(6);
        assertTrue(Files.exists(local));
        cache.local.dropTasksThatEndedAt(7);
        assertFalse(Files.exists(local));
        assertEquals("local", Files.readString(linked));
    }
}
