package dev.waterwheel.launcher.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.waterwheel.launcher.SharedCases;
import dev.waterwheel.launcher.State;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** What {@link State} says of a checkpoint whose _metadata is damaged. */
class DamagedSnapshotTest {
    @TempDir
    Path storage;

    @TestFactory
    Stream<DynamicTest> theMessageNamesTheFileAndTheSoundCheckpointBeforeIt() throws IOException {
        ByteArrayOutputStream sound = new ByteArrayOutputStream();
        Metadata.write(new CheckpointMetadata(1, List.of(), List.of()), sound);
        return SharedCases.of("damaged.json", "cases")
                .map(c -> dynamicTest(c.toString(), () -> {
                    Path directory = Files.createTempDirectory(storage, "job");
                    ByteArrayOutputStream damaged = new ByteArrayOutputStream();
                    damaged.write(sound.toByteArray(), 0, c.get("keep").asInt());
                    damaged.write(c.path("then").asText().getBytes(StandardCharsets.UTF_8));
                    List<String> before = c.get("before").asText().isEmpty() ? List.of() : List.of("chk-4", "chk-5");
                    write(directory, before, sound);
                    write(directory, List.of("chk-6", "chk-10"), sound);
                    write(directory, List.of("chk-8", "chk-9"), damaged);
                    Files.createFile(directory.resolve("_void-5-7"));
                    Files.createDirectory(directory.resolve("chk-7"));

                    DamagedSnapshot thrown = assertThrows(
                            DamagedSnapshot.class,
                            () -> State.readExactly(
                                    directory + "/chk-9", getClass().getClassLoader()));
                    assertEquals(c.get("message").asText().replace("DIR", directory.toString()), thrown.getMessage());
                }));
    }

    private static void write(Path directory, List<String> checkpoints, ByteArrayOutputStream metadata)
            throws IOException {
        for (String name : checkpoints) {
            Files.write(Files.createDirectory(directory.resolve(name)).resolve("_metadata"), metadata.toByteArray());
        }
    }
}
