package dev.waterwheel.sql.replay;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ReplayProofTest {
    @Test
    void theManualHasEachRule() throws IOException {
        String manual = Files.readString(Path.of("../../docs/jobs/replay.md"));
        ReplayProof.RULES.keySet().forEach(rule -> assertTrue(manual.contains("| " + rule + " |"), rule));
    }
}
