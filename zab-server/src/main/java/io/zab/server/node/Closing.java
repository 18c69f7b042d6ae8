package io.zab.server.node;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the parts of a process in order, with a time limit for each.
 *
 * <p>A part that hangs on a disk, a state machine or a slow client is left running in a daemon thread. That is safe
 * because acknowledged writes do not depend on a clean shutdown.
 *
 * <p>Thread-safe. Only the first {@link #close} has an effect; concurrent calls wait for it.
 */
final class Closing implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Closing.class);

    private record Part(String what, Duration atMost, Runnable close) {}

    private final Deque<Part> parts = new ArrayDeque<>();
    private boolean closed;

    /** Adds a part to close before all parts added so far. */
    synchronized void first(String what, Duration atMost, Runnable close) {
        parts.addFirst(new Part(what, atMost, close));
    }

    /** Adds a part to close after all parts added so far. */
    synchronized void last(String what, Duration atMost, Runnable close) {
        parts.addLast(new Part(what, atMost, close));
    }

    /** Returns the longest time that {@link #close} can take. */
    synchronized Duration atMost() {
        return parts.stream().map(Part::atMost).reduce(Duration.ZERO, Duration::plus);
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        List<String> left = new ArrayList<>();
        for (Part part : parts) {
            if (!ends(part)) {
                left.add(part.what() + " after " + part.atMost().toMillis() + " ms");
            }
        }
        if (!left.isEmpty()) {
            LOG.warn("exiting although closing timed out: {}", String.join(", ", left));
        }
    }

    private static boolean ends(Part part) {
        Thread thread;
        try {
            thread = Thread.ofPlatform().daemon().name("close " + part.what()).unstarted(() -> close(part));
            thread.start();
        } catch (OutOfMemoryError _) {
            close(part); // Only the part's own time limit applies.
            return true;
        }
        try {
            thread.join(part.atMost().toMillis());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return !thread.isAlive();
    }

    private static void close(Part part) {
        try {
            part.close().run();
        } catch (RuntimeException e) {
            LOG.warn("could not close {}", part.what(), e);
        }
    }
}
