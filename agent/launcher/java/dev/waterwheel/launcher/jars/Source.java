package dev.waterwheel.launcher.jars;

import dev.waterwheel.launcher.storage.Storage;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.fs.UnsupportedFileSystemSchemeException;

/** An open file of a web server or of a file system that this Flink has, with its size; -1 if that is not known. */
public final class Source implements AutoCloseable {
    private static final int TIMEOUT_MS = 30_000;
    private static final int REDIRECTS = 5;
    private static final Pattern VARIABLE = Pattern.compile("\\$\\(([A-Za-z_][A-Za-z0-9_]*)\\)");

    public final InputStream in;
    final long size;

    private Source(InputStream in, long size) {
        this.in = in;
        this.size = size;
    }

    /**
     * Opens an address of the spec. An error names it as it is written there, without the values of its variables. The login is
     * USER:PASSWORD; null: that of the address, if it has one.
     */
    public static Source open(String uri, String login) throws IOException {
        try {
            return uri.matches("https?://.*") ? ofServer(uri, login) : of(new Path(uri));
        } catch (JarMissing e) {
            throw e;
        } catch (UnsupportedFileSystemSchemeException e) {
            throw new JarMissing(uri + ": this Flink has no plugin for such addresses");
        } catch (FileNotFoundException e) {
            throw new JarMissing(uri + " does not exist");
        } catch (IOException e) {
            throw new JarUnreachable(uri + " cannot be fetched: " + e, e);
        }
    }

    /** Reads with the job's own credentials. */
    public static Source of(Path path) throws IOException {
        FileSystem files = path.getFileSystem();
        FileStatus status = Storage.status(path);
        if (status == null) {
            throw new FileNotFoundException(path + " does not exist");
        }
        return new Source(files.open(path), status.getLen());
    }

    private static Source ofServer(String uri, String given) throws IOException {
        URI first = URI.create(replaced(uri));
        String login = given != null ? given : first.getUserInfo();
        URI at = first;
        for (int redirects = 0; ; redirects++) {
            HttpURLConnection server = (HttpURLConnection) at.toURL().openConnection();
            server.setConnectTimeout(TIMEOUT_MS);
            server.setReadTimeout(TIMEOUT_MS);
            server.setInstanceFollowRedirects(false);
            if (login != null && hostAndPort(first).equals(hostAndPort(at))) {
                byte[] user = login.getBytes(StandardCharsets.UTF_8);
                server.setRequestProperty("Authorization", "Basic " + Base64.getEncoder().encodeToString(user));
            }
            int status = server.getResponseCode();
            if (status == HttpURLConnection.HTTP_OK) {
                return new Source(server.getInputStream(), server.getContentLengthLong());
            }
            String answer = "the server answered " + status + " " + server.getResponseMessage();
            String elsewhere = server.getHeaderField("Location");
            server.disconnect();
            if (status / 100 == 3 && elsewhere != null && redirects < REDIRECTS) {
                URI next = at.resolve(elsewhere);
                if (!"https".equals(next.getScheme()) && ("https".equals(at.getScheme()) || !"http".equals(next.getScheme()))) {
                    throw new JarMissing(uri + ": the server redirects to an address that is not https");
                }
                at = next;
                continue;
            }
            if (status >= 300 && status < 500 && status != 408 && status != 429) {
                throw new JarMissing(uri + ": " + answer);
            }
            throw new IOException(answer);
        }
    }

    private static String hostAndPort(URI uri) {
        return String.valueOf(uri.getRawAuthority()).replaceFirst(".*@", "");
    }

    /** Puts in the values of environment variables, such as a token that a Secret holds. */
    private static String replaced(String uri) throws IOException {
        Matcher found = VARIABLE.matcher(uri);
        StringBuffer out = new StringBuffer();
        while (found.find()) {
            String value = System.getenv(found.group(1));
            if (value == null) {
                throw new JarMissing(uri + ": the job has no environment variable " + found.group(1));
            }
            found.appendReplacement(out, Matcher.quoteReplacement(value));
        }
        return found.appendTail(out).toString();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
