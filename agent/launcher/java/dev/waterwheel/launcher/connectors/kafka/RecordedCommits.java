package dev.waterwheel.launcher.connectors.kafka;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A job's {@link CommitRecord}, for a reader that knows a snapshot of the job, but not the brokers of its sinks. */
final class RecordedCommits {
    private final String run;

    /** The lines of each file, by each signature in it. */
    private final Map<String, List<String>> signed = new HashMap<>();

    private RecordedCommits(String run) {
        this.run = run;
    }

    /** Reads what the run that wrote a snapshot has recorded. */
    static RecordedCommits after(String snapshot) throws IOException {
        RecordedCommits commits = new RecordedCommits(CommitRecord.runOf(snapshot));
        for (List<String> lines : CommitRecord.filesOf(snapshot)) {
            lines.stream().filter(Transaction::isSignature).forEach(line -> commits.signed.put(line, lines));
        }
        return commits;
    }

    boolean isEmpty() {
        return run.isEmpty() || signed.isEmpty();
    }

    boolean has(String operator, String id, long producer, short epoch) {
        Transaction transaction = new Transaction("", id, producer, epoch);
        return signed.getOrDefault(transaction.signature(run, operator), List.of())
                .contains(transaction.line);
    }
}
