package dev.waterwheel.launcher.jars;

import dev.waterwheel.launcher.tool.Answer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.JsonProcessingException;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jars that the spec names, as files of this JobManager. Each comes from the first that has it: the cache of the host, the
 * job's state storage, its server.
 */
public final class Jars {
    public static final Path DIRECTORY = Path.of(System.getProperty("java.io.tmpdir"), "jars");

    /** Has the jars as JSON, see Spec.JarsText. */
    private static final String VARIABLE = "WATERWHEEL_JARS";
    /** Has the same for one job of a shared Flink. */
    private static final String OPTION = "waterwheel.jars";

    private static final Logger LOG = LoggerFactory.getLogger(Jars.class);
    private static final int UNUSED_JARS = 5;
    private static final int UNUSED_CONNECTOR_JARS = 60;
    private static final int UNUSED_LOCKS = 100;

    /** The program's own jar, where the spec names an address; null: the agent has put it beside the JobManager. */
    public final Path program;
    public final List<Path> libraries;
    public final List<Path> connectors;
    /** TaskManagers can read these files for as long as the job runs. */
    public final boolean readInPlace;

    private final Configuration config;

    public Jars(Configuration config) throws IOException {
        this.config = config;
        String own = System.getenv(VARIABLE);
        JsonNode named = Answer.JSON.readTree(own != null ? own : config.getString(OPTION, "{}"));
        config.removeKey(OPTION);
        readInPlace = own != null && JarCache.DIRECTORY != null;
        List<JsonNode> jars = new ArrayList<>();
        if (named.has("program")) {
            jars.add(named.get("program"));
        }
        named.path("libraries").forEach(jars::add);
        libraries = files(jars, "jars", UNUSED_JARS);
        program = named.has("program") ? libraries.remove(0) : null;
        connectors = named.has("lock") ? locked(named.get("lock").asText(), named.get("connectors")) : List.of();
        if (own == null && named.size() > 0) {
            JarCache.prune(Files.createDirectories(DIRECTORY)); // jobs come and go in a shared Flink
        }
    }

    /** Has a job take the launcher's jar to its TaskManagers. */
    public static void addLauncher(Configuration config) {
        String jar = Jars.class.getProtectionDomain().getCodeSource().getLocation().toString();
        List<String> jars = new ArrayList<>(config.getOptional(PipelineOptions.JARS).orElse(List.of()));
        if (!jars.contains(jar)) {
            jars.add(jar);
            config.set(PipelineOptions.JARS, jars);
        }
    }

    /** The jars that an earlier run recorded under the name. The first run records those that its agent offers. */
    private List<Path> locked(String lock, JsonNode offered) throws IOException {
        KeptFiles locks = new KeptFiles(config, "jars/locks");
        JsonNode jars = offered;
        if (locks.size(lock) > 0) {
            try (Source source = locks.open(lock)) {
                jars = Answer.JSON.readTree(source.in.readAllBytes());
            } catch (JsonProcessingException e) {
                LOG.warn("The list of connectors {} is damaged and is written again", lock, e);
            } catch (IOException e) {
                throw new JarUnreachable("jars/locks/" + lock + " in the state storage cannot be read: " + e, e);
            }
        }
        List<Path> files = files(jars, "jars/connectors", UNUSED_CONNECTOR_JARS);
        if (jars == offered) {
            locks.write(lock, new ByteArrayInputStream(Answer.JSON.writeValueAsBytes(jars)));
            locks.prune(List.of(lock), UNUSED_LOCKS);
        }
        LOG.info("The connectors are {}", jars.findValuesAsText("uri"));
        return files;
    }

    private List<Path> files(Iterable<JsonNode> jars, String keptIn, int unused) throws IOException {
        List<Path> files = new ArrayList<>();
        List<String> used = new ArrayList<>();
        KeptFiles kept = null;
        for (JsonNode json : jars) {
            Jar jar = new Jar(json);
            if (jar.isUpload()) {
                files.add(upload(jar));
            } else if (!jar.isLocal()) {
                kept = kept != null ? kept : new KeptFiles(config, keptIn);
                files.add(file(jar, kept));
                used.add(jar.file());
            } else if (Files.isRegularFile(Path.of(jar.uri))) {
                files.add(Path.of(jar.uri));
            } else {
                throw new JarMissing(jar.uri + " does not exist where the job runs");
            }
        }
        if (kept != null) {
            kept.prune(used, unused);
        }
        return files;
    }

    private Path upload(Jar jar) throws IOException {
        Path file = Files.createDirectories(DIRECTORY).resolve(jar.file());
        synchronized (jar.file().intern()) {
            if (!JarCache.touch(file)) { // this JobManager has replaced the one that the agent supplied
                fetch(jar, new KeptFiles(config, KeptFiles.UPLOADS), file);
            }
        }
        return file;
    }

    private static Path file(Jar jar, KeptFiles kept) throws IOException {
        Path file = Files.createDirectories(DIRECTORY).resolve(jar.file());
        synchronized (jar.file().intern()) { // checks and starts may want it at once
            if (!JarCache.touch(file)) {
                fetch(jar, kept, file);
            }
            if (kept.size(jar.file()) != Files.size(file)) {
                try (InputStream content = Files.newInputStream(file)) {
                    kept.write(jar.file(), content);
                }
            }
        }
        return file;
    }

    private static void fetch(Jar jar, KeptFiles kept, Path file) throws IOException {
        Path part = file.resolveSibling(jar.file() + ".part");
        try {
            if (!JarCache.restore(jar, part)) {
                if (!restore(jar, kept, part)) {
                    Download.fetch(jar, part);
                }
                JarCache.keep(jar, part);
            }
            Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Download.doing = "";
            Files.deleteIfExists(part);
        }
    }

    public static boolean restore(Jar jar, KeptFiles kept, Path file) {
        if (kept.size(jar.file()) < 0) {
            return false;
        }
        try (Source source = kept.open(jar.file())) {
            Download.save("the copy of " + jar.uri, source, file);
            jar.verify(file);
            return true;
        } catch (IOException e) {
            LOG.warn("The copy of {} in the state storage cannot be used, so the jar is fetched again", jar.uri, e);
            kept.forget(jar.file());
            return false;
        }
    }
}
