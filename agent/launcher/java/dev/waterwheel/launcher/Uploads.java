package dev.waterwheel.launcher;

import dev.waterwheel.launcher.jars.Download;
import dev.waterwheel.launcher.jars.Jar;
import dev.waterwheel.launcher.jars.JarCache;
import dev.waterwheel.launcher.jars.Jars;
import dev.waterwheel.launcher.jars.KeptFiles;
import dev.waterwheel.launcher.jars.Source;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets the uploaded jars of a run, and keeps them in the job's state storage, which may then have the only copy. Its argument and its
 * answer are flink.UploadQuery and flink.UploadsFound.
 */
public final class Uploads {
    private static final Logger LOG = LoggerFactory.getLogger(Uploads.class);
    /** So many of the jars that the agent does not need stay for rollbacks. */
    private static final int UNUSED = 10;

    private Uploads() {}

    public static void main(String[] args) throws Exception {
        Configuration config = (Configuration)
                StreamExecutionEnvironment.getExecutionEnvironment().getConfiguration();
        Answer.give(find(config, Answer.JSON.readTree(args[0])));
    }

    static Map<String, Object> find(Configuration config, JsonNode query) throws IOException {
        KeptFiles kept = new KeptFiles(config, KeptFiles.UPLOADS);
        List<String> missing = new ArrayList<>();
        List<Jar> found = new ArrayList<>();
        for (JsonNode json : query.path("jars")) {
            Jar jar = new Jar(json);
            synchronized (jar.file().intern()) {
                if (!get(jar, json.path("file").asText(), kept, query.path("elsewhere"))) {
                    missing.add(jar.sha256);
                    continue;
                }
                found.add(jar);
                if (query.path("keep").asBoolean() && kept.size(jar.file()) != Files.size(fileOf(jar))) {
                    save(jar, kept);
                }
            }
        }
        List<String> needed = new ArrayList<>();
        query.path("needed").forEach(checksum -> needed.add(checksum.asText() + ".jar"));
        found.forEach(jar -> needed.add(jar.file()));
        kept.prune(needed, UNUSED);

        KeptFiles now = new KeptFiles(config, KeptFiles.UPLOADS); // a failed write or delete is only logged
        List<String> complete = new ArrayList<>();
        for (Jar jar : found) {
            if (now.size(jar.file()) == Files.size(fileOf(jar))) {
                complete.add(jar.sha256);
            }
        }
        List<String> listed = now.names().stream()
                .map(name -> name.replaceFirst("\\.jar$", ""))
                .collect(Collectors.toList());
        return Map.of("missing", missing, "complete", complete, "listed", listed, "directory", now.address());
    }

    private static Path fileOf(Jar jar) throws IOException {
        return Files.createDirectories(Jars.DIRECTORY).resolve(jar.file());
    }

    /** Reports whether this JobManager has the jar now. handedOver is the file that the agent has sent; empty: none. */
    private static boolean get(Jar jar, String handedOver, KeptFiles kept, JsonNode elsewhere) throws IOException {
        Path file = fileOf(jar);
        Path part = file.resolveSibling(jar.file() + ".part");
        try {
            if (!handedOver.isEmpty()) {
                Files.move(Path.of(handedOver), part, StandardCopyOption.REPLACE_EXISTING);
                jar.verify(part);
            } else if (JarCache.touch(file)) {
                return true;
            } else if (!Jars.restore(jar, kept, part) && !copy(jar, elsewhere, part)) {
                return false;
            }
            Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
            return true;
        } finally {
            Download.doing = "";
            Files.deleteIfExists(part);
        }
    }

    private static boolean copy(Jar jar, JsonNode directories, Path file) {
        for (JsonNode directory : directories) {
            try (Source source = Source.of(new org.apache.flink.core.fs.Path(directory.asText(), jar.file()))) {
                Download.save("the copy of " + jar.uri, source, file);
                jar.verify(file);
                return true;
            } catch (IOException e) {
                LOG.warn("The copy of {} in {} cannot be used", jar.uri, directory.asText(), e);
            }
        }
        return false;
    }

    private static void save(Jar jar, KeptFiles kept) throws IOException {
        Download.doing = "saving " + jar.uri + " in the state storage";
        try (InputStream content = Files.newInputStream(fileOf(jar))) {
            kept.write(jar.file(), content);
        } finally {
            Download.doing = "";
        }
    }
}
