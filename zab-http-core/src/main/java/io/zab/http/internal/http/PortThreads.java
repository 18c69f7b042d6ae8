package io.zab.http.internal.http;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** Creates the threads of one port, which never keep a process alive, and waits for their end. Thread-safe. */
public final class PortThreads {
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The JVM keeps a thread reachable while it runs. */
    private final Set<Thread> threads = Collections.newSetFromMap(new WeakHashMap<>());

    public ThreadFactory named(String name) {
        return task -> {
            Thread thread = Thread.ofPlatform().daemon().name(name).unstarted(task);
            synchronized (threads) {
                threads.add(thread);
            }
            return thread;
        };
    }

    /** Waits for the threads, whose owners must be closed. An interrupt does not end the wait, and stays pending. */
    public void awaitEnd() {
        long end = System.nanoTime() + WAIT_NANOS;
        boolean interrupted = false;
        List<Thread> running;
        while (!(running = running()).isEmpty() && end - System.nanoTime() > 0) {
            try {
                TimeUnit.NANOSECONDS.timedJoin(running.getFirst(), end - System.nanoTime());
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (!running.isEmpty()) {
            LoggerFactory.getLogger(PortThreads.class).warn("the HTTP port has closed, but {} still run", running);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private List<Thread> running() {
        synchronized (threads) {
            return threads.stream()
                    .filter(thread -> thread.isAlive() && !thread.equals(Thread.currentThread()))
                    .toList();
        }
    }
}
