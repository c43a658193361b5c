package dev.waterwheel.sql.script;

import dev.waterwheel.sql.tree.Tree;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;

/** Makes the digests that plans store. Saved plans have them, so the same parts must always give the same digest. */
public final class Digests {
    private Digests() {}

    public static String keyed(String key, Object... parts) {
        return Tree.digest(key, digest(parts));
    }

    public static String digest(Object... parts) {
        return UUID.nameUUIDFromBytes(Arrays.deepToString(parts).getBytes(StandardCharsets.UTF_8))
                .toString()
                .replace("-", "");
    }
}
