package dev.waterwheel.launcher.fence;

import dev.waterwheel.launcher.storage.Address;
import dev.waterwheel.launcher.storage.Elsewhere;
import dev.waterwheel.launcher.storage.Snapshots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.Path;

/** The last run of a term whose job began to work, as the state storage shows it. Runs that were only checked leave no trace. */
public final class LastRun {
    /** 0: there is none. */
    public int number;

    /** The snapshot that it started from, or {@link Address#NOTHING}. Empty: that is not known. */
    public String origin = "";

    /** The directory that has its record of checkpoints {@link Elsewhere}; null: there is none. */
    public Path recordsElsewhere;

    private final Path job;
    private final int term;
    private final List<Path> directories = new ArrayList<>();

    private LastRun(Path job, int term) {
        this.job = job;
        this.term = term;
    }

    public static LastRun of(Path job, int term) throws IOException {
        LastRun last = new LastRun(job, term);
        List<Path> runs = Stream.of(Snapshots.list(new Path(job, "t" + term))).map(FileStatus::getPath)
                .filter(path -> path.getName().matches("r[0-9]{1,9}"))
                .sorted(Comparator.comparing(LastRun::numberOf).reversed()).collect(Collectors.toList());
        for (Path run : runs) {
            for (FileStatus directory : Snapshots.list(new Path(run, "checkpoints"))) {
                if (directory.isDir()) {
                    last.read(run, directory.getPath());
                }
            }
            if (last.number > 0) {
                break;
            }
        }
        return last;
    }

    private static int numberOf(Path run) {
        return Integer.parseInt(run.getName().substring(1));
    }

    private void read(Path run, Path directory) throws IOException {
        for (FileStatus status : Snapshots.list(directory)) {
            String name = status.getPath().getName();
            if (name.equals(Snapshots.ORIGIN)) {
                origin = readOrigin(status.getPath());
            }
            if (name.equals(Elsewhere.RECORD)) { // a run without gates leaves no other trace
                recordsElsewhere = directory;
                number = numberOf(run);
            }
            if (name.equals(Snapshots.ORIGIN) || name.startsWith(Snapshots.STOPPING) || name.startsWith(Snapshots.CHECKPOINT)) {
                number = numberOf(run);
            }
        }
        if (number > 0) {
            directories.add(directory);
        }
    }

    private static String readOrigin(Path record) throws IOException {
        String text = TermFiles.read(record);
        if (text == null) {
            throw new IOException("The state storage lists " + record + ", but cannot open it");
        }
        return text.equals(Address.NOTHING) ? text : Address.parse(text).map(Address::toString).orElse("");
    }

    /** Whether it announced a stop whose savepoint can still come, and commit. */
    public boolean stopping() throws IOException {
        for (Path directory : directories) {
            FileStatus[] records = Snapshots.list(directory);
            long announced = Stream.of(records).map(status -> status.getPath().getName()).filter(name -> name.matches(Snapshots.STOPPING + "[0-9]{1,18}"))
                    .mapToLong(name -> Long.parseLong(name.substring(Snapshots.STOPPING.length()))).max().orElse(0);
            Path newest = Snapshots.newestCheckpoint(records);
            boolean over = announced == 0 || Snapshots.isVoid(records, announced) || newest != null && Snapshots.number(newest) >= announced;
            if (!over && Snapshots.ofStop(job, term, number, announced) == null) {
                return true;
            }
        }
        return false;
    }
}
