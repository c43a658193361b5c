package dev.waterwheel.launcher.warmup;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class StandbyWarmUpTest {
    @Test
    void itFindsTheLeadersClassesInThisFlinkAndNotAllOthers() throws Exception {
        int linked = StandbyWarmUp.linkLeaderClasses();
        assertTrue(linked > 700 && linked < 2_000, linked + " classes");
    }
}
