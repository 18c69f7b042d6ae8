package io.zab.examples.tools.demo;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Repeats a step on its own thread, with a pause between steps. */
final class Background {
    private static final Duration STOP = Duration.ofSeconds(60);

    @FunctionalInterface
    interface Step {
        void run() throws InterruptedException;
    }

    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Thread thread;

    Background(String name, Duration pause, Step step) {
        thread = new Thread(
                () -> {
                    try {
                        do {
                            step.run();
                        } while (!stopped.await(pause.toNanos(), TimeUnit.NANOSECONDS));
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                    }
                },
                name);
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /** Stops after the step in progress, and waits for that. */
    void stop() throws InterruptedException {
        stopped.countDown();
        thread.join(STOP.toMillis());
    }

    /** Interrupts the step in progress, without waiting. */
    void cancel() {
        stopped.countDown();
        thread.interrupt();
    }
}
