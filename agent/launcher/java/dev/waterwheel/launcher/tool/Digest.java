package dev.waterwheel.launcher.tool;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.apache.flink.util.StringUtils;

/** Short names for texts, so that the state storage holds no constant, address or argument of a program. */
public final class Digest {
    private static final int DIGITS = 24;

    private Digest() {}

    public static String of(Object... parts) {
        try {
            MessageDigest sha = MessageDigest.getInstance("SHA-256");
            for (Object part : parts) {
                String text = String.valueOf(part);
                sha.update((text.length() + ":" + text).getBytes(StandardCharsets.UTF_8));
            }
            return StringUtils.byteToHexString(sha.digest()).substring(0, DIGITS);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
