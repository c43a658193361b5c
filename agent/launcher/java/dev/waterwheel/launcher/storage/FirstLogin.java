package dev.waterwheel.launcher.storage;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.flink.core.fs.Path;

/**
 * Limits how long a starting JobManager waits for a token from the cloud's metadata address. If a NetworkPolicy drops those packets,
 * the plugins for GCS and Azure try for up to five minutes, and the one for GCS has no option for that.
 */
public final class FirstLogin {
    private static final Duration LIMIT = Duration.ofSeconds(45);
    private static final Set<String> SCHEMES = Set.of("gs", "abfs", "abfss");

    /** In these methods, the two plugins wait for the metadata address. */
    private static final Set<String> TOKEN_REQUESTS =
            Set.of("getCredentialFromMetadataServiceAccount", "getTokenFromMsi");

    private FirstLogin() {}

    /** Returns when the storage of a directory has answered. A storage that is slow for another reason gets all its time. */
    public static void await(String directory) throws IOException, InterruptedException {
        if (!SCHEMES.contains(directory.split("://", 2)[0])) {
            return;
        }
        Path path = new Path(directory);
        FutureTask<Boolean> call = new FutureTask<>(() -> path.getFileSystem().exists(path));
        Thread caller = new Thread(call, "waterwheel-first-login");
        caller.setDaemon(true);
        caller.start();
        while (!endsInTime(call)) {
            if (waitsForToken(caller)) {
                throw new IOException(
                        "The metadata address 169.254.169.254 has given no token for the state storage within "
                                + LIMIT.toSeconds() + " s");
            }
        }
    }

    private static boolean endsInTime(FutureTask<?> call) throws IOException, InterruptedException {
        try {
            call.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IOException("Cannot open the state storage", e.getCause());
        }
    }

    private static boolean waitsForToken(Thread caller) {
        return Arrays.stream(caller.getStackTrace()).anyMatch(frame -> TOKEN_REQUESTS.contains(frame.getMethodName()));
    }
}
