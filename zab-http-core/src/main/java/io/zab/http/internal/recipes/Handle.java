package io.zab.http.internal.recipes;

import java.time.Duration;

/** Something that the node holds for an HTTP client until a deadline. Its monitor guards its state. */
abstract class Handle {
    private final String name;
    private long deadline;
    private boolean ended;

    /** Creates a handle for the lock, queue or group with this name. */
    Handle(String name, Duration keep) {
        this.name = name;
        this.deadline = System.nanoTime() + keep.toNanos();
    }

    final String name() {
        return name;
    }

    /** Sets the deadline to this long from now. Returns false if the handle has ended. */
    final synchronized boolean keepFor(Duration keep) {
        deadline = System.nanoTime() + keep.toNanos();
        return !ended;
    }

    /** Ends the handle. Returns false if it had ended already. */
    final synchronized boolean end() {
        boolean first = !ended;
        ended = true;
        return first;
    }

    final synchronized boolean hasEnded() {
        return ended;
    }

    /** Ends the handle if its deadline has passed, and returns whether this call did so. */
    final synchronized boolean endIfDue() {
        return System.nanoTime() - deadline >= 0 && end();
    }

    /** Frees what the client has abandoned. Called at most once, without the monitor. Must not block. */
    abstract void expire();
}
