package io.zab.runtime.mount;

import io.zab.Snapshot;
import io.zab.concurrent.Pinned;
import io.zab.concurrent.Waiting;
import io.zab.runtime.support.Threads;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The views that a node's state machines have returned, until their {@code writeTo} ends. Thread-safe.
 *
 * <p>A view may hold a read transaction, which only its {@code writeTo} releases. So that method runs exactly once for each
 * view, and the state is neither replaced nor closed before it has returned.
 */
public final class OpenViews {
    private final Set<View> open = ConcurrentHashMap.newKeySet();
    private final Set<Thread> releasing = ConcurrentHashMap.newKeySet();

    private final AtomicReference<@Nullable Runnable> afterLast = new AtomicReference<>();

    /** Returns an empty group, which the caller must close. */
    public Group newGroup() {
        return newGroup(() -> {});
    }

    /** Like {@link #newGroup()}. The listener must return at once, and may run several times. */
    public Group newGroup(Runnable onCancel) {
        return new Group(onCancel);
    }

    /**
     * Cancels the groups that have an open view, and waits for those views until a {@link System#nanoTime}. Only the apply
     * thread takes views, so none is open after a success unless that thread has taken another.
     *
     * @return whether each {@code writeTo} has returned
     */
    public boolean cancelAndAwait(long untilNanos) {
        List<View> views = List.copyOf(open);
        views.forEach(view -> view.group.cancel());
        return views.stream()
                .allMatch(view ->
                        Waiting.uninterruptibly(untilNanos, left -> view.ended.await(left, TimeUnit.NANOSECONDS)));
    }

    /** Cancels all groups, and runs a task on the thread whose view ends last, or on this one. No view may be taken afterwards. */
    public void cancelAndThen(Runnable task) {
        afterLast.set(task);
        open.forEach(view -> view.group.cancel());
        runIfLast();
    }

    private void runIfLast() {
        Runnable task = afterLast.get() != null && open.isEmpty() ? afterLast.getAndSet(null) : null;
        if (task != null) {
            task.run();
        }
    }

    /** Returns the stacks of the threads that are in {@code writeTo}. */
    public String describeWriters() {
        return open.stream()
                .map(view -> view.writer.get())
                .map(thread -> thread == null ? "a view waits for its writer" : Waiting.at(thread))
                .distinct()
                .collect(Collectors.joining("; "));
    }

    /** Returns the threads of {@link Group#closeInBackground} that may still be running. */
    public List<Thread> threads() {
        return List.copyOf(releasing);
    }

    /** The views that one snapshot, backup, comparison or repair takes at one log position. */
    public final class Group implements AutoCloseable {
        // Guarded by this.
        private final List<View> views = new ArrayList<>();
        private boolean closed;

        private volatile boolean cancelled;

        private final Runnable onCancel;

        private Group(Runnable onCancel) {
            this.onCancel = onCancel;
        }

        public void cancel() {
            cancelled = true;
            onCancel.run();
        }

        /** Registers a view, and returns the one to write in its place. A closed group releases it. Apply thread. */
        public Snapshot add(@Nullable Snapshot state) {
            View view = new View(this, Objects.requireNonNull(state, "snapshot() returned null"));
            boolean late;
            synchronized (this) {
                views.add(view);
                open.add(view);
                late = closed;
            }
            if (late) {
                closeInBackground();
            }
            return view;
        }

        /** Returns about how much the views that are being written have put into their streams, which buffer it. */
        public synchronized long bytesWritten() {
            return views.stream().mapToLong(View::bytesWritten).sum();
        }

        public boolean isCancelled() {
            return cancelled;
        }

        /** The writer passes this to {@link io.zab.storage.ViewOutput}. Otherwise a restore waits for the whole write. */
        public void requireNotCancelled() throws IOException {
            if (cancelled) {
                throw new IOException("the view was cancelled, because the node replaces or closes its state");
            }
        }

        /** Releases the views that were not written, on the calling thread. */
        @Override
        public void close() {
            List<View> all;
            synchronized (this) {
                closed = true;
                all = List.copyOf(views);
            }
            all.forEach(View::release);
        }

        /** Closes the group for the apply thread, which runs a {@code writeTo} only if no thread can be started. */
        void closeInBackground() {
            releasing.removeIf(thread -> thread.getState() == Thread.State.TERMINATED);
            try {
                Thread thread = Threads.daemon(Thread.currentThread().getName() + "-release", this::close);
                thread.start();
                releasing.add(thread);
            } catch (OutOfMemoryError _) {
                close();
            }
        }
    }

    private final class View implements Snapshot {
        private final Group group;
        private final AtomicReference<@Nullable Thread> writer = new AtomicReference<>();
        private final CountDownLatch ended = new CountDownLatch(1);

        /** Null once written, so that a group does not keep a copy of the state on the heap. */
        private @Nullable Snapshot state;

        private volatile @Nullable DataOutputStream stream;

        View(Group group, Snapshot state) {
            this.group = group;
            this.state = state;
        }

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            if (!writer.compareAndSet(null, Thread.currentThread())) {
                throw new IOException("the view has been written or released");
            }
            stream = out;
            try {
                Objects.requireNonNull(state).writeTo(out);
            } finally {
                stream = null;
                state = null;
                Pinned.run(() -> open.remove(this)); // A query's executor may have virtual threads.
                ended.countDown();
                runIfLast();
            }
        }

        int bytesWritten() {
            DataOutputStream out = stream;
            return out == null ? 0 : out.size();
        }

        void release() {
            try {
                if (writer.get() == null) {
                    writeTo(new DataOutputStream(new RejectingStream()));
                }
            } catch (Throwable _) {
                // The view may wrap the stream's exception in any other.
            }
        }
    }

    private static final class RejectingStream extends OutputStream {
        @Override
        public void write(int b) throws IOException {
            throw new IOException("the node no longer needs this view");
        }
    }
}
