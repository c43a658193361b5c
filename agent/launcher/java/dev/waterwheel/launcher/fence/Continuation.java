package dev.waterwheel.launcher.fence;

import dev.waterwheel.launcher.storage.Address;
import dev.waterwheel.launcher.storage.Storage;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.Path;

/**
 * The record that another job has begun from a job's state, as an undeleted one does. It has that job's uid. A hub that has lost the
 * undelete can learn only from it that newer state may be in another directory.
 */
public final class Continuation {
    private Continuation() {}

    /** Writes the record, if a snapshot lies in the directory of another job of the same tenant. */
    static void record(Path job, String snapshot) throws IOException {
        Optional<Path> owner = ownerOf(snapshot, job.getParent());
        if (owner.isPresent() && !owner.get().getName().equals(job.getName())) {
            TermFiles.write(TermFiles.continued(owner.get()), job.getName());
        }
    }

    private static Optional<Path> ownerOf(String snapshot, Path tenant) {
        Pattern inJob =
                Pattern.compile(Pattern.quote(Address.of(tenant) + "/") + "([^/]+)/(t[0-9]+/r[0-9]+|savepoints)/.+");
        return Address.parse(snapshot)
                .map(address -> inJob.matcher(address.toString()))
                .filter(Matcher::matches)
                .map(match -> new Path(tenant, match.group(1)));
    }

    /** Whether another job began after the last heartbeat of a term. One that began earlier is a copy beside the running job. */
    public static boolean follows(Path job, int term) throws IOException {
        FileStatus record = Storage.status(TermFiles.continued(job));
        if (record == null) {
            return false;
        }
        FileStatus beat = Storage.status(new TermFiles(job, term).alive());
        return beat == null || beat.getModificationTime() <= record.getModificationTime();
    }
}
