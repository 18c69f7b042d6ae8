package io.zab.server.program;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** While open, turns Ctrl-C or SIGTERM into a flag, and delays the exit until the command has cleaned up. */
public final class StopRequest implements AutoCloseable {
    private final CountDownLatch requested = new CountDownLatch(1);
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread hook;

    /** Starts listening. The exit is delayed by at most {@code cleanUp}. */
    public StopRequest(Duration cleanUp) {
        hook = new Thread(
                () -> {
                    requested.countDown();
                    try {
                        var _ = closed.await(cleanUp.toNanos(), TimeUnit.NANOSECONDS);
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                    }
                },
                "stop");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    public boolean isRequested() {
        return requested.getCount() == 0;
    }

    /** Waits up to this long, and returns whether a stop was requested. */
    public boolean await(Duration time) throws InterruptedException {
        return requested.await(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        closed.countDown();
        Command.removeHook(hook);
    }
}
