package io.zab.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Waits for conditions that send no notification. */
final class Waits {
    private Waits() {}

    static void await(Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!condition.call()) {
            assertThat(deadline - System.nanoTime()).as("the time left").isPositive();
            LockSupport.parkNanos(5_000_000);
        }
    }
}
