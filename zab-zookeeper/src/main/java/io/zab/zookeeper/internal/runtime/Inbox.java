package io.zab.zookeeper.internal.runtime;

import io.zab.zookeeper.internal.state.Command;
import io.zab.zookeeper.internal.state.State;
import io.zab.zookeeper.internal.state.Step;
import io.zab.zookeeper.internal.tree.Change;
import io.zab.zookeeper.internal.tree.ZNode;
import io.zab.zookeeper.internal.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Passes steps and completions to the server's thread, in order. Steps are bounded, because each keeps its tree alive.
 * The node's permits bound the rest.
 */
final class Inbox {
    private static final int STEPS_MAX = 16_384;
    private static final long BYTES_MAX = 16 << 20;
    /** A step keeps its own copy of each ancestor of a changed node alive. */
    private static final long ANCESTOR_BYTES = 150;

    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Replaces the steps that did not fit, or those that a snapshot skipped. */
    record Jump(State state) {}

    private final Runnable wakeUp;
    private List<Object> items = new ArrayList<>();
    private int steps;
    private long bytes;
    /** The index of the jump that absorbs further steps, or -1. */
    private int overflow = -1;

    private boolean closed;

    /** Creates an inbox. {@code wakeUp} must cause a call of {@link #take}. */
    Inbox(Runnable wakeUp) {
        this.wakeUp = wakeUp;
    }

    /** Adds a step. The apply thread waits here for a slow server, but not for a stuck one. */
    void addStep(Step step, int recordBytes) {
        long stepBytes = recordBytes + ANCESTOR_BYTES * ancestors(step) + aclBytes(step);
        boolean first;
        synchronized (this) {
            if (overflow < 0 && !awaitRoom()) {
                overflow = items.size();
                items.add(new Jump(step.state()));
                return;
            } else if (overflow >= 0) {
                // The jump comes earlier than the step would, so no completion runs before the state that it expects.
                items.set(overflow, new Jump(step.state()));
                return;
            }
            steps++;
            bytes += stepBytes;
            first = append(step);
        }
        wakeIf(first);
    }

    /** The scheme {@code auth} makes an ACL much larger than its record. */
    private static long aclBytes(Step step) {
        long sum = 0;
        if (step.command() instanceof Command.Write write && write.request() instanceof Request.SetAcl set) {
            ZNode node = step.state().tree().find(set.path());
            sum = node == null ? 0 : node.acl().bytes();
        }
        for (Change change : step.changes()) {
            sum += change.type() == Change.Type.CREATED ? change.acl().bytes() : 0;
        }
        return sum;
    }

    private static long ancestors(Step step) {
        long count = step.command() instanceof Command.Write write && write.request() instanceof Request.SetAcl set
                ? depth(set.path())
                : 0;
        for (Change change : step.changes()) {
            count += depth(change.path());
        }
        return count;
    }

    private static int depth(String path) {
        int depth = 0;
        for (int slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) {
            depth++;
        }
        return depth;
    }

    void addJump(State state) {
        boolean first = false;
        synchronized (this) {
            if (overflow >= 0) {
                items.set(overflow, new Jump(state));
            } else {
                first = append(new Jump(state));
            }
        }
        wakeIf(first);
    }

    void addTask(Runnable task) {
        boolean first;
        synchronized (this) {
            first = append(task);
        }
        wakeIf(first);
    }

    private boolean append(Object item) {
        return !closed && items.add(item) && items.size() == 1;
    }

    private void wakeIf(boolean first) {
        if (first) {
            wakeUp.run();
        }
    }

    private synchronized boolean awaitRoom() {
        if (!isFull()) {
            return true;
        }
        long until = System.nanoTime() + WAIT_NANOS;
        try {
            while (isFull() && until - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, until - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return !isFull();
    }

    private boolean isFull() {
        return !closed && (steps >= STEPS_MAX || bytes >= BYTES_MAX);
    }

    /** Returns each waiting {@link Step}, {@link Jump} and {@link Runnable}. */
    synchronized List<Object> take() {
        List<Object> taken = items;
        items = new ArrayList<>();
        steps = 0;
        bytes = 0;
        overflow = -1;
        notifyAll();
        return taken;
    }

    synchronized void close() {
        closed = true;
        take();
    }
}
