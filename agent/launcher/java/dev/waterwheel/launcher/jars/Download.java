package dev.waterwheel.launcher.jars;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches a jar from its address or from the cluster's Maven repository. */
public final class Download {
    private static final Logger LOG = LoggerFactory.getLogger(Download.class);
    private static final String CENTRAL = "https://repo.maven.apache.org/maven2";
    private static final Pattern SHA1 = Pattern.compile("\\b[0-9a-fA-F]{40}\\b");
    /** This one, that of the JobManager for TaskManagers, and that of a TaskManager, which may be on the same disk. */
    private static final int COPIES = 3;
    private static final double MEBI = 1 << 20;

    /** What is being fetched, in words; empty: nothing. */
    public static volatile String doing = "";

    private Download() {}

    /** Writes the jar to a file, and fails if it has the wrong checksum. */
    static void fetch(Jar jar, Path file) throws IOException {
        if (jar.isUpload()) {
            throw new JarUnreachable(jar.uri + " cannot be read from the state storage", null);
        }
        doing = "fetching " + jar.uri;
        try (Source source = jar.maven.isEmpty() ? Source.open(jar.uri, null) : inRepository(jar.maven)) {
            save(jar.uri, source, file);
        }
        jar.verify(file);
        if (jar.sha256.isEmpty()) {
            compareWithRepository(jar, file);
        }
        LOG.info("Fetched {}", jar.uri);
    }

    private static Source inRepository(String path) throws IOException {
        String mirror = setting("MIRROR").replaceAll("/+$", "");
        if (mirror.isEmpty()) {
            return Source.open(CENTRAL + "/" + path, null);
        }
        String login = setting("USERNAME") + ":" + setting("PASSWORD");
        return Source.open(mirror + "/" + path, login.equals(":") ? null : login);
    }

    /** A Secret that was made from a file often ends with a line break. */
    private static String setting(String name) {
        return System.getenv().getOrDefault("WATERWHEEL_MAVEN_" + name, "").replaceAll("[\r\n]+$", "");
    }

    private static void compareWithRepository(Jar jar, Path file) throws IOException {
        Matcher published;
        try (Source source = inRepository(jar.maven + ".sha1")) {
            published = SHA1.matcher(new String(source.in.readNBytes(1 << 10), StandardCharsets.UTF_8));
        } catch (JarMissing e) {
            LOG.warn("The repository has no checksum for {}", jar.uri);
            return;
        }
        String found = Jar.checksum("SHA-1", file);
        if (published.find() && !found.equalsIgnoreCase(published.group())) {
            throw new JarMissing(jar.uri + " has the sha1 " + found + ", and its repository says " + published.group());
        }
    }

    public static void save(String name, Source source, Path file) throws IOException {
        long free = file.getParent().toFile().getUsableSpace();
        if (source.size > 0 && free < COPIES * source.size) {
            throw new IOException(String.format("No space left on device: %s has %.0f MiB and is copied %d times, and %s has %.0f MiB left",
                    name, source.size / MEBI, COPIES, file.getParent(), free / MEBI));
        }
        long done = 0;
        Files.deleteIfExists(file); // it may be a link into a cache
        try (OutputStream out = Files.newOutputStream(file)) {
            byte[] buffer = new byte[1 << 16];
            for (int n = read(source.in, buffer, name); n >= 0; n = read(source.in, buffer, name)) {
                doing = String.format("fetching %s: %.0f of %s MiB", name, done / MEBI, source.size < 0 ? "?" : String.format("%.0f", source.size / MEBI));
                out.write(buffer, 0, n);
                done += n;
            }
        }
        if (source.size >= 0 && done < source.size) {
            throw new JarUnreachable(name + " ended after " + done + " of " + source.size + " bytes", null);
        }
    }

    /** Tells what the source lacks from what the disk here lacks. */
    private static int read(InputStream in, byte[] buffer, String name) throws JarUnreachable {
        try {
            return in.read(buffer);
        } catch (IOException e) {
            throw new JarUnreachable(name + " cannot be read: " + e, e);
        }
    }
}
