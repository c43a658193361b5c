package dev.waterwheel.launcher.input;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SourcePastTest {
    private static SourcePast skipping(String title, String places) {
        SourcePast past = new SourcePast();
        past.title = title;
        past.server = "eu";
        past.skipped = Records.parse(places);
        return past;
    }

    @Test
    void afterAnyMovesANewReaderLeavesOutJustWhatWasNeverRead() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            SourcePast past = new SourcePast();
            BitSet read = new BitSet();
            int position = 0;
            int furthest = 0;
            int end = 0;
            for (int run = 0; run < 12; run++) {
                end += random.nextInt(10);
                int target = random.nextBoolean() ? position : random.nextInt(end + 1);
                past.note(new Move("t:0", position, target, end));
                position = target + random.nextInt(end - target + 1);
                read.set(target, position);
                furthest = Math.max(furthest, position);
                past.advanceTo(Map.of("t:0", (long) position));
                for (int offset = 0; offset < end; offset++) {
                    boolean wasPassed = offset < furthest && !read.get(offset);
                    assertEquals(wasPassed, past.findLeftOut().contains("t", 0, offset), seed + ", offset " + offset);
                }
            }
        }
    }

    @Test
    void aSourceIsBehindUntilItReachesTheEndThatItsTopicHadAtTheMove() {
        SourcePast past = new SourcePast();
        past.note(new Move("t:0", 50, 0, 80));
        past.advanceTo(Map.of("t:0", 79L));
        assertEquals(Set.of("t:0"), past.behind.keySet());
        past.advanceTo(Map.of("t:0", 80L));
        assertEquals(Set.of(), past.behind.keySet());
    }

    @Test
    void skipsCountOnlyForTheTopicThatHadTheRecords() {
        SourcePast old = skipping("eu", "pay:0:10,fees:0:3");
        old.confirm(Map.of("pay", "one"));
        SourcePast moved = skipping("eu", "");
        moved.server = "another address";
        moved.confirm(Map.of("pay", "one"));
        moved.takeSkips(old, old.skipped, Set.of("pay", "fees"));
        assertEquals("pay:0:10", moved.skipped.toString());

        SourcePast ofNewTopic = skipping("eu", "");
        ofNewTopic.confirm(Map.of("pay", "two"));
        ofNewTopic.takeSkips(old, old.skipped, Set.of("pay", "fees"));
        old.confirm(Map.of("pay", "two"));
        assertEquals(List.of("fees:0:3", "fees:0:3"), List.of(ofNewTopic.skipped.toString(), old.skipped.toString()));
    }

    @Test
    void aCutPassesToANewReaderUntilTheSkipsAreForgotten() {
        SourcePast old = skipping("eu", "");
        for (int number = 0; number < SourcePast.MOST_RANGES + 2; number++) {
            old.skipped.add("t", 0, 2L * number);
        }
        old.bound();
        SourcePast next = skipping("eu", "");
        next.takeSkips(old, old.skipped, Set.of("t"));
        assertEquals(2, next.cut);
        assertTrue(next.describe("").get("places").toString().matches("t:0:4\\+6\\+.{50,100} and more"));
        next.forgetSkips(Map.of("t:0", 6L));
        assertEquals(List.of(0L, 3L), List.of(next.cut, next.forgotten));
    }

    @Test
    void anExportTellsWhichSkipsPlainFlinkHasStillAhead() {
        List<String> lines = skipping("eu", "pay:0:3+10").describeForPlainFlink(Map.of("pay:0", 5L));
        assertTrue(lines.get(0).endsWith("so plain Flink reads them: pay:0:10"), lines.get(0));
        assertTrue(lines.get(1).endsWith("Without this state, plain Flink reads them: pay:0:3+10"), lines.get(1));
    }

    @Test
    void eachSnapshotOfARunFindsItsPast(@TempDir Path job) throws IOException {
        RunPast run = new RunPast();
        run.sources.addAll(List.of(skipping("eu", "pay:0:10"), skipping("us", "")));
        run.write(job.toUri() + "t1/r2/checkpoints");
        for (String snapshot : List.of("t1/r2/checkpoints/a/chk-7/_metadata-view", "savepoints/t1-r2-0/savepoint-1")) {
            RunPast read = RunPast.read(job.toUri() + snapshot).orElseThrow();
            assertEquals(
                    "pay:0:10",
                    read.findReadersOf("europe", Set.of("europe", "us"))
                            .get(0)
                            .skipped
                            .toString());
            assertEquals(List.of(), read.findReadersOf("asia", Set.of("asia", "eu", "us")));
        }
        Files.writeString(job.resolve("inputs/t1-r2.json"), "{");
        assertTrue(RunPast.read(job.toUri() + "t1/r2/checkpoints").isEmpty());
    }
}
