package io.zab.benchmarks.load;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Waits that share one generous deadline, so that a stuck system fails the measurement instead of hanging it. */
public final class Waits {
    public static final Duration LIMIT = Duration.ofSeconds(60);

    private Waits() {}

    /** Returns the result of a future. */
    public static <T extends @Nullable Object> T get(Future<T> future)
            throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(LIMIT.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Polls until a condition holds. It is too coarse for measured code. */
    public static void until(String what, Callable<Boolean> condition) throws Exception {
        untilPresent(what, () -> condition.call() ? Optional.of(true) : Optional.empty());
    }

    /** Polls until a value is present, and returns it. It is too coarse for measured code. */
    public static <T> T untilPresent(String what, Callable<Optional<T>> source) throws Exception {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        Optional<T> value = source.call();
        while (value.isEmpty()) {
            if (System.nanoTime() - deadline > 0) {
                throw new TimeoutException("Waited " + LIMIT.toSeconds() + " s until " + what);
            }
            Thread.sleep(10);
            value = source.call();
        }
        return value.get();
    }

    /** Starts a task on a daemon thread of its own. Cancelling the result interrupts the task. */
    public static <T> Future<T> inThread(String name, Callable<T> task) {
        FutureTask<T> result = new FutureTask<>(task);
        Thread.ofPlatform().daemon().name(name).start(result);
        return result;
    }
}
