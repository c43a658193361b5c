package dev.waterwheel.launcher.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class QuietTest {
    private static final long INTERVAL = 10_000;
    private static final long AS_PLANNED = 0;

    private final Quiet quiet = new Quiet(INTERVAL, 0);

    private void restsFrom(long time) {
        quiet.sawRows(7, time - 2 * INTERVAL);
        quiet.sawCheckpoint(time - INTERVAL, false);
        quiet.sawCheckpoint(time, false);
        assertEquals(time + 1 + INTERVAL, quiet.findNextCheckpoint(time + 1));
    }

    @Test
    void onlyTwoCheckpointsThatBeganAfterTheLastRowAllowARest() {
        quiet.sawRows(7, 50_000);
        quiet.sawCheckpoint(49_999, false);
        quiet.sawCheckpoint(60_000, false);
        assertEquals(AS_PLANNED, quiet.findNextCheckpoint(65_000));
        quiet.sawCheckpoint(70_000, false);
        quiet.sawRows(7, 75_000);
        assertEquals(85_000, quiet.findNextCheckpoint(75_000));
    }

    @Test
    void aJobThatHasJustStartedDoesNotRest() {
        quiet.sawRows(0, 1);
        quiet.sawCheckpoint(Quiet.AFTER_START - 2, false);
        quiet.sawCheckpoint(Quiet.AFTER_START - 1, false);
        assertEquals(AS_PLANNED, quiet.findNextCheckpoint(Quiet.AFTER_START));
    }

    @Test
    void aRowOrADoubtEndsTheRest() {
        restsFrom(60_000);
        quiet.sawRows(8, 65_000);
        assertEquals(AS_PLANNED, quiet.findNextCheckpoint(65_000));
        restsFrom(100_000);
        quiet.sawActivity(105_000);
        assertEquals(AS_PLANNED, quiet.findNextCheckpoint(105_000));
    }

    @Test
    void anOpenFileKeepsTheInterval() {
        restsFrom(60_000);
        quiet.sawCheckpoint(70_000, true);
        quiet.sawCheckpoint(80_000, true);
        assertEquals(AS_PLANNED, quiet.findNextCheckpoint(85_000));
        quiet.sawCheckpoint(90_000, false);
        assertEquals(105_000, quiet.findNextCheckpoint(95_000));
    }

    @Test
    void aRestEndsAfterFiveMinutesAndGoesOnAfterOneCheckpoint() {
        restsFrom(60_000);
        assertEquals(360_000, quiet.findNextCheckpoint(355_000));
        quiet.sawCheckpoint(360_000, false);
        assertEquals(375_000, quiet.findNextCheckpoint(365_000));
    }
}
