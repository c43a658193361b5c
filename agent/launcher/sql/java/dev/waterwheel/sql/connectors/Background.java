package dev.waterwheel.sql.connectors;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.LoggerFactory;

/** Runs what may hang, such as the look-up of a host name, so that the caller can stop waiting for it. */
public final class Background {
    private Background() {}

    /** Clients find their logins and drivers through the thread's class loader. */
    public static <T> Future<T> start(ClassLoader classes, Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread thread = new Thread(task, "waterwheel-question");
        thread.setDaemon(true);
        thread.setContextClassLoader(classes);
        thread.start();
        return task;
    }

    /** Null: the work has failed, or has not ended within the limit. It has the class loader of the caller's thread. */
    public static <T> T within(Duration limit, Callable<T> work) {
        Future<T> answer = start(Thread.currentThread().getContextClassLoader(), work);
        try {
            return answer.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // Only the class: a message can repeat a part of the login.
            LoggerFactory.getLogger(Background.class)
                    .info(
                            "A question got no answer: {}",
                            rootCause(e).getClass().getName());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            answer.cancel(true);
        }
        return null;
    }

    public static Throwable rootCause(Throwable failure) {
        return failure.getCause() == null ? failure : rootCause(failure.getCause());
    }
}
