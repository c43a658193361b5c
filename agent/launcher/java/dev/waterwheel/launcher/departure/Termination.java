package dev.waterwheel.launcher.departure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.flink.runtime.util.SignalHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sun.misc.Signal;

/** A pod's SIGTERM, put off for at most the pod's grace. A shutdown hook would be too late: Flink's own run beside it. */
public final class Termination {
    private static final Logger LOG = LoggerFactory.getLogger(Termination.class);
    private static final String GRACE_VARIABLE = "WATERWHEEL_GRACE_SECONDS";
    private static final Signal TERM = new Signal("TERM");

    private final Duration grace;
    private final AtomicBoolean signalled = new AtomicBoolean();
    private volatile sun.misc.SignalHandler shutDown;

    private Termination(Duration grace) {
        this.grace = grace;
    }

    /** Is empty outside a pod. */
    public static Optional<Termination> ofPod() {
        return Optional.ofNullable(System.getenv(GRACE_VARIABLE))
                .map(seconds -> new Termination(Duration.ofSeconds(Long.parseLong(seconds))));
    }

    /** Calls stay at the first SIGTERM with the end of the grace, and shuts Flink down when it returns. */
    public void putOff(Consumer<Instant> stay) {
        SignalHandler.register(LOG); // it registers only once, so it will not replace the handler below
        shutDown = Signal.handle(TERM, signal -> {
            Thread.currentThread()
                    .setContextClassLoader(Termination.class.getClassLoader()); // the thread of a signal has none
            try {
                if (!signalled.getAndSet(true)) {
                    stay.accept(Instant.now().plus(grace));
                }
            } catch (RuntimeException | LinkageError e) {
                LOG.warn("Cannot work on after SIGTERM", e);
            }
            shutDown.handle(signal);
        });
    }

    /** Tells the pod's preStop hook that this JVM stays on purpose. The hook kills one that only hangs. */
    public static void showSignOfLife() {
        try {
            Files.write(Path.of(System.getProperty("java.io.tmpdir"), "waterwheel-stays"), new byte[0]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static void pause(Duration duration) {
        try {
            Thread.sleep(duration.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted", e);
        }
    }
}
