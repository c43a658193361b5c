package dev.waterwheel.launcher.stop;

import dev.waterwheel.launcher.state.Integrity;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.util.Map;
import org.slf4j.LoggerFactory;

/**
 * Answers whether each file of a snapshot exists with its size, and can be read. Takes the snapshot, and "all" or "new". With "new",
 * it lists all files, and opens only those that no call has opened since the last "all": the job's output waits meanwhile.
 */
public final class Verify {
    private static volatile Integrity last = Integrity.byOpening();

    private Verify() {}

    public static void main(String[] args) throws Exception {
        Map<String, Object> answer;
        try {
            answer = verify(args[0], args[1]);
        } catch (IOException | RuntimeException e) {
            LoggerFactory.getLogger(Verify.class).warn("The files of {} were not verified", args[0], e);
            throw e;
        }
        Answer.give(answer);
    }

    static Map<String, Object> verify(String snapshot, String which) throws IOException {
        Integrity integrity = which.equals("new") ? last : Integrity.byOpening();
        last = integrity;
        synchronized (integrity) {
            try {
                Integrity.Result result = integrity.check(snapshot);
                return Map.of("whole", result.damages.isEmpty(), "damage", result.damage());
            } finally {
                integrity.forgetListings();
            }
        }
    }
}
