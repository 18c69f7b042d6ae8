package io.zab.server.threads;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.Assertions;

/**
 * Simulates the process's thread limit for the thread that creates this object, and for all that descend from it afterwards.
 * A new thread copies its parent's inheritable values, and that copy throws the JVM's error.
 */
final class ThreadShortage extends InheritableThreadLocal<Boolean> {
    private final Semaphore refusals = new Semaphore(0);
    private volatile boolean active;

    ThreadShortage() {
        set(true);
    }

    static OutOfMemoryError error() {
        return new OutOfMemoryError(
                "unable to create native thread: possibly out of memory or process/resource limits reached");
    }

    @Override
    protected Boolean childValue(Boolean parent) {
        if (active) {
            refusals.release();
            throw error();
        }
        return parent;
    }

    void begin() {
        active = true;
    }

    void awaitRefusals(int count) throws InterruptedException {
        Assertions.assertThat(refusals.tryAcquire(count, 20, TimeUnit.SECONDS))
                .as("%d attempts to start a thread", count)
                .isTrue();
    }

    void end() {
        active = false;
    }
}
