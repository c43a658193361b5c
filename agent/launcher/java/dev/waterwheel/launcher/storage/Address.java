package dev.waterwheel.launcher.storage;

import java.net.URI;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.core.fs.Path;

/**
 * The location of a snapshot, in the one spelling that agent and hub use. It is flink.Address in Go, and both follow
 * flink/testdata/addresses.json.
 */
public final class Address {
    /** Stands for a start without state, as flink.FromNothing does. */
    public static final String NOTHING = "file:///dev/null";

    private static final Pattern CHECKPOINT = Pattern.compile(Snapshots.CHECKPOINT + "([0-9]{1,18})");

    private final String storage;
    private final String path;

    private Address(URI uri) {
        String authority = uri.getAuthority() == null ? "" : "//" + uri.getAuthority();
        storage = Objects.toString(uri.getScheme(), "file").toLowerCase(Locale.ROOT) + ":" + authority;
        path = uri.getPath().replaceFirst("/$", "").replaceFirst("/" + Snapshots.COMPLETE + "$", "");
    }

    public static Address of(Path path) {
        return new Address(path.toUri());
    }

    /** Empty unless the text is an absolute path or a URI that stays in its storage. */
    public static Optional<Address> parse(String text) {
        URI uri;
        try {
            uri = new Path(text.startsWith("/") ? "file://" + text : text).toUri();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
        boolean leavesStorage = (uri.getPath() + "/").startsWith("/../");
        return uri.getScheme() == null || leavesStorage ? Optional.empty() : Optional.of(new Address(uri));
    }

    /** N of an address that ends in chk-N; -1 for any other. */
    long checkpointNumber() {
        Matcher name = CHECKPOINT.matcher(path.substring(path.lastIndexOf('/') + 1));
        return name.matches() ? Long.parseLong(name.group(1)) : -1;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Address && toString().equals(other.toString());
    }

    @Override
    public int hashCode() {
        return toString().hashCode();
    }

    @Override
    public String toString() {
        return storage + path;
    }
}
