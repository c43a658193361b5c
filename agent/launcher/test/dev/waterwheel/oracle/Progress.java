package dev.waterwheel.oracle;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** How far the one job of this process has come in its input. */
final class Progress {
    /** The readers that have rows left before the edit. */
    static final AtomicInteger READING = new AtomicInteger();

    static volatile boolean running;

    /** Readers pause by chance, which changes the order in which an operator gets the rows of its inputs. */
    static volatile boolean uneven;

    /** Readers wait for it after the first half. */
    static volatile CompletableFuture<Void> edit = new CompletableFuture<>();

    private Progress() {}

    static int half() {
        return edit.isDone() ? 2 : 1;
    }
}
