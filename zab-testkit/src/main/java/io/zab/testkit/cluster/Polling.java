package io.zab.testkit.cluster;

import io.zab.concurrent.Blocking;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Waits for a condition that has no notification. */
final class Polling {
    private static final long INTERVAL_MILLIS = 5;

    private Polling() {}

    /**
     * Calls {@code probe} until it returns a value.
     *
     * @param diagnosis describes the cluster in an error message
     * @throws AssertionError if the timeout passes or the probe throws a checked exception
     */
    static <V> V until(String description, Duration timeout, Callable<@Nullable V> probe, Supplier<String> diagnosis) {
        long start = System.nanoTime();
        try {
            while (true) {
                // Read the clock first, so that the probe gets a last try if this thread stalls past the deadline.
                boolean late = Duration.ofNanos(System.nanoTime() - start).compareTo(timeout) >= 0;
                V value = probe.call();
                if (value != null) {
                    return value;
                }
                if (late) {
                    throw new AssertionError("Timed out after " + timeout.toMillis() + " ms waiting for " + description
                            + "\n" + diagnosis.get());
                }
                Blocking.await(() -> {
                    Thread.sleep(INTERVAL_MILLIS);
                    return true;
                });
            }
        } catch (InterruptedException e) {
            throw interrupted(description, e);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new AssertionError("Failed while waiting for " + description + ": " + e + "\n" + diagnosis.get(), e);
        }
    }

    /** Restores the interrupt status and returns the exception to throw. */
    static IllegalStateException interrupted(String description, InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new IllegalStateException("Interrupted while waiting for " + description, cause);
    }
}
