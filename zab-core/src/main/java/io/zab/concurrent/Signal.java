package io.zab.concurrent;

import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** Lets threads wait for a condition on volatile fields. Unlike a monitor, it never blocks the thread that changes them. Thread-safe. */
public final class Signal {
    private final AtomicReference<CountDownLatch> next = new AtomicReference<>(new CountDownLatch(1));

    /** Makes the waiting threads check their conditions again. Call this after the change. */
    public void wakeAll() {
        next.getAndSet(new CountDownLatch(1)).countDown();
    }

    /** Waits until the condition holds, at most until a {@link System#nanoTime}. Returns whether it holds. */
    public boolean await(long untilNanos, BooleanSupplier condition) throws InterruptedException {
        while (true) {
            CountDownLatch change = Objects.requireNonNull(next.get());
            if (condition.getAsBoolean()) {
                return true;
            }
            long left = untilNanos - System.nanoTime();
            if (left <= 0) {
                return false;
            }
            Blocking.await(() -> change.await(left, TimeUnit.NANOSECONDS));
        }
    }
}
