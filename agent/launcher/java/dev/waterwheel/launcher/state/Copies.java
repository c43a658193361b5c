package dev.waterwheel.launcher.state;

import dev.waterwheel.launcher.storage.Storage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Copies that outlast a call of the agent, as that of one large file does. The next call waits for the same copy. */
public final class Copies<T> {
    /** Those that run, and those whose failure no call has reported yet. */
    private final Map<String, CompletableFuture<T>> open = new HashMap<>();

    /** Starts a copy unless one with that key runs, and waits for it. Empty: it still runs. */
    public Optional<T> await(String key, Callable<T> copy, long millis) throws Exception {
        CompletableFuture<T> result = start(key, copy);
        try {
            return Optional.of(result.get(millis, TimeUnit.MILLISECONDS));
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            forget(key, result);
            throw e.getCause() instanceof Exception ? (Exception) e.getCause() : e;
        }
    }

    private synchronized CompletableFuture<T> start(String key, Callable<T> copy) {
        CompletableFuture<T> running = open.get(key);
        if (running != null) {
            return running;
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                T value = copy.call();
                forget(key, result); // a later call looks at the storage again
                result.complete(value);
            } catch (Exception | Error e) {
                result.completeExceptionally(e);
            }
        };
        Storage.newThread(task, "waterwheel-export").start();
        open.put(key, result);
        return result;
    }

    private synchronized void forget(String key, CompletableFuture<T> result) {
        open.remove(key, result);
    }
}
