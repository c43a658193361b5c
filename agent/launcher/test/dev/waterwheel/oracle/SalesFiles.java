package dev.waterwheel.oracle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A watched directory, whose names say nothing of the order of its files. */
final class SalesFiles extends SalesLog {
    private final Path directory;
    private final List<Path> files = new ArrayList<>();
    private final boolean hasCoarseTimes;
    private boolean extendsLastFile;

    SalesFiles(String name, Chance chance, Path root) throws IOException {
        super(name, chance);
        directory = Files.createDirectories(root.resolve(name));
        hasCoarseTimes = chance.oneIn(5);
        story.add(hasCoarseTimes ? "files with equal times" : "files");
    }

    @Override
    String options() {
        return "'connector' = 'filesystem', 'path' = '" + directory + "', 'format' = 'sale', 'sale.input' = '" + input
                + "', 'source.monitor-interval' = '1 s'";
    }

    @Override
    void expectRereading() {
        super.expectRereading();
        extendsLastFile = true;
    }

    /** Flink reads the files that it finds together in any order, so each run gets one file of changes. */
    @Override
    void write(boolean inOrder) throws IOException {
        for (int left = inOrder || !onlyAppends() ? 1 : 2 + chance.below(4); left > 0; left--) {
            String lines = Stream.generate(() -> next(inOrder) + "\n")
                    .limit(onlyAppends() ? 1 + chance.below(4) : 8 + chance.below(16))
                    .collect(Collectors.joining());
            Path file = extendsLastFile
                    ? files.get(files.size() - 1)
                    : directory.resolve(chance.below(1000) + "-" + files.size());
            Files.writeString(file, lines + last() + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            files.add(Files.setLastModifiedTime(
                    file, FileTime.fromMillis(1000 * (closedUntil() + (hasCoarseTimes ? 0 : files.size())))));
        }
    }

    @Override
    long loseHead() throws IOException {
        Files.delete(files.get(0));
        return 1;
    }
}
