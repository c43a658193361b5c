package dev.waterwheel.launcher.guard;

import dev.waterwheel.launcher.jars.Derived;
import dev.waterwheel.launcher.tool.Digest;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.ZipFile;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.core.fs.Path;

/** Tells whether two runs have the very same program: its jars, its arguments, and what else the spec gives it. */
final class ProgramDigest {
    /** The agent's digest of the job's variables, files and text in Python. */
    private static final String INPUTS = "waterwheel.program-inputs";

    private static final int MOST_KNOWN = 1000;

    /** By path, size and time of change. A check fills it, so the start that follows opens no jar. */
    private static final Map<String, Long> KNOWN = new ConcurrentHashMap<>();

    private ProgramDigest() {}

    /** Takes the configuration that {@code UserCode} has completed, and the entry class followed by the arguments. */
    static String of(Configuration config, List<String> command) throws IOException {
        Set<Long> jars = new TreeSet<>();
        for (List<String> addresses : List.of(
                config.getOptional(PipelineOptions.JARS).orElse(List.of()),
                config.getOptional(PipelineOptions.CLASSPATHS).orElse(List.of()))) {
            for (String address : addresses) {
                jars.add(content(address));
            }
        }
        return Digest.of(jars, Digest.of(command.toArray()), config.getString(INPUTS, ""));
    }

    /** A sum over the names and checksums in the jar's directory: it is the same wherever and whenever the jar was packed. */
    private static long content(String address) throws IOException {
        File file = address.startsWith("file:") ? new File(new Path(URI.create(address)).getPath()) : null;
        if (file == null || !file.isFile()) {
            return address.hashCode();
        }
        String key = file + " " + file.length() + " " + file.lastModified();
        Long known = KNOWN.get(key);
        if (known != null) {
            return known;
        }
        try (ZipFile jar = new ZipFile(Derived.originalOf(file.toPath()).toFile())) {
            long sum = jar.stream()
                    .mapToLong(entry ->
                            (entry.getCrc() + 1) * (2L * entry.getName().hashCode() + 1))
                    .sum();
            if (KNOWN.size() >= MOST_KNOWN) {
                KNOWN.clear();
            }
            KNOWN.put(key, sum);
            return sum;
        }
    }
}
