package dev.waterwheel.launcher.jars;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.util.StringUtils;

/** A jar that the agent names. What it does not say is empty. */
public final class Jar {
    /** An address, Maven coordinates, or a path. */
    public final String uri;
    public final String sha256;
    /** Its path in a Maven repository. */
    final String maven;

    public Jar(JsonNode json) {
        uri = json.path("uri").asText();
        sha256 = json.path("sha256").asText();
        maven = json.path("maven").asText();
    }

    boolean isLocal() {
        return sha256.isEmpty() && maven.isEmpty();
    }

    /** It came through the hub, so the JobManager cannot fetch it: see {@code Uploads}. */
    boolean isUpload() {
        return uri.startsWith("upload://");
    }

    /** The name of its copies: by its content, or else by its coordinates. */
    public String file() {
        return (sha256.isEmpty() ? "maven-" + hash(maven) : sha256) + ".jar";
    }

    /** Fails if a file is not this jar. */
    public void verify(Path file) throws IOException {
        if (!sha256.isEmpty()) {
            String found = checksum("SHA-256", file);
            if (!found.equals(sha256)) {
                throw new JarMissing(uri + " has the sha256 " + found + ", and the spec expects " + sha256);
            }
            return;
        }
        try {
            new ZipFile(file.toFile()).close();
        } catch (ZipException e) {
            throw new JarMissing(uri + " is not a jar: " + e.getMessage());
        }
    }

    static String checksum(String algorithm, Path file) throws IOException {
        MessageDigest digest = digest(algorithm);
        try (InputStream in = new DigestInputStream(Files.newInputStream(file), digest)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        return StringUtils.byteToHexString(digest.digest());
    }

    public static String hash(String text) {
        return StringUtils.byteToHexString(digest("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
    }

    private static MessageDigest digest(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
