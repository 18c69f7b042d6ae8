package io.zab.zookeeper.internal.runtime;

import io.zab.concurrent.Pinned;
import io.zab.zookeeper.internal.state.AppliedCommand;
import io.zab.zookeeper.internal.state.Command;
import io.zab.zookeeper.internal.state.State;
import io.zab.zookeeper.internal.tree.Change;
import io.zab.zookeeper.internal.tree.ZNode;
import io.zab.zookeeper.internal.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Passes applied commands and completions to the server's thread, in order. The commands are bounded, because each keeps its tree alive.
 * The node's permits bound the rest.
 *
 * <p>An applied write wakes only a server that has watches. The write's own node calls {@link #wake} when the proposal
 * completes, and those calls coalesce. The other servers empty the inbox before they next use their state.
 */
final class Inbox {
    private static final int COMMANDS_MAX = 16_384;
    private static final long BYTES_MAX = 16 << 20;
    /** A command keeps its own copy of each ancestor of a changed node alive. */
    private static final long ANCESTOR_BYTES = 150;

    /** Writes that no client waits for wake the server at this size, so that catching up delays no read for long. */
    private static final long DEFERRED_BYTES_MAX = 256 << 10;

    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Work for the server's thread. */
    sealed interface Item {}

    record Applied(AppliedCommand command) implements Item {}

    record Task(Runnable action) implements Item {}

    /** Replaces the commands that did not fit, or those that a snapshot skipped. */
    record StateReset(State state) implements Item {}

    private final Runnable wakeUp;
    private List<Item> items = new ArrayList<>();
    private int commands;
    private long bytes;
    /** The index of the reset that absorbs further commands, or -1. */
    private int overflow = -1;

    private boolean closed;
    private boolean watched;
    /** Whether a call of {@link #take} is due. */
    private boolean woken;

    /** Creates an inbox. {@code wakeUp} must cause a call of {@link #take}. */
    Inbox(Runnable wakeUp) {
        this.wakeUp = wakeUp;
    }

    /** Adds a command. The apply thread waits here for a slow server, but not for a stuck one. */
    void addApplied(AppliedCommand applied, int recordBytes) {
        long retainedBytes = recordBytes + ANCESTOR_BYTES * ancestors(applied) + aclBytes(applied);
        synchronized (this) {
            if (overflow < 0 && !awaitRoom()) {
                overflow = items.size();
                items.add(new StateReset(applied.state()));
                return;
            } else if (overflow >= 0) {
                // The reset comes earlier than the command would, so no completion runs before the state that it
                // expects.
                items.set(overflow, new StateReset(applied.state()));
                return;
            }
            commands++;
            bytes += retainedBytes;
            append(new Applied(applied));
            if (!watched && applied.command() instanceof Command.Write && bytes < DEFERRED_BYTES_MAX && !isFull()) {
                return;
            }
        }
        wake();
    }

    /** The scheme {@code auth} makes an ACL much larger than its record. */
    private static long aclBytes(AppliedCommand applied) {
        long sum = 0;
        if (applied.command() instanceof Command.Write write && write.request() instanceof Request.SetAcl set) {
            ZNode node = applied.state().tree().find(set.path());
            sum = node == null ? 0 : node.acl().bytes();
        }
        for (Change change : applied.changes()) {
            sum += change.type() == Change.Type.CREATED ? change.acl().bytes() : 0;
        }
        return sum;
    }

    private static long ancestors(AppliedCommand applied) {
        long count = applied.command() instanceof Command.Write write && write.request() instanceof Request.SetAcl set
                ? depth(set.path())
                : 0;
        for (Change change : applied.changes()) {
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

    void addReset(State state) {
        synchronized (this) {
            if (overflow >= 0) {
                items.set(overflow, new StateReset(state));
            } else {
                append(new StateReset(state));
            }
        }
        wake();
    }

    /** Any thread. */
    void addTask(Runnable task) {
        Pinned.run(() -> {
            append(new Task(task));
            wake();
        });
    }

    private synchronized void append(Item item) {
        if (!closed) {
            items.add(item);
        }
    }

    /** Sets whether any write may fire a watch. That includes the writes that are already here. */
    void setWatched(boolean any) {
        synchronized (this) {
            watched = any;
        }
        if (any) {
            wake();
        }
    }

    /** Makes the server take the waiting items. */
    void wake() {
        synchronized (this) {
            if (woken || items.isEmpty()) {
                return;
            }
            woken = true;
        }
        wakeUp.run();
    }

    synchronized boolean isEmpty() {
        return items.isEmpty();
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
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return !isFull();
    }

    private boolean isFull() {
        return !closed && (commands >= COMMANDS_MAX || bytes >= BYTES_MAX);
    }

    /** Removes and returns the waiting items. */
    synchronized List<Item> take() {
        List<Item> taken = items;
        items = new ArrayList<>();
        commands = 0;
        bytes = 0;
        overflow = -1;
        woken = false;
        notifyAll();
        return taken;
    }

    void close() {
        Pinned.runLocked(this, () -> {
            closed = true;
            take();
        });
    }
}
