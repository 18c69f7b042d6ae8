package io.zab.examples.tools.demo;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Slows the writers down while a node starts. At full speed they use all of a small machine's CPU, and the new JVM gets
 * too little. One thread engages and releases it; all writers share one instance.
 */
final class Throttle {
    private final Duration pause;
    private volatile CountDownLatch released = new CountDownLatch(0);

    /** Creates a released throttle. While it is engaged, each writer waits for {@code pause} between writes. */
    Throttle(Duration pause) {
        this.pause = pause;
    }

    void engage() {
        released = new CountDownLatch(1);
    }

    /** Returns the writers to full speed at once, so that the next fault finds writes in flight. */
    void release() {
        released.countDown();
    }

    /** Waits if the throttle is engaged. Returns whether the whole pause has passed. */
    boolean pause() throws InterruptedException {
        return !released.await(pause.toNanos(), TimeUnit.NANOSECONDS);
    }
}
