package io.zab.runtime.backup;

import io.zab.Snapshot;
import io.zab.concurrent.Waiting;
import io.zab.runtime.apply.StateMachineRunner;
import io.zab.runtime.mount.OpenViews;
import io.zab.storage.ViewOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;

/**
 * The views of one attempt at a backup, and the threads that write them. Thread-safe.
 *
 * <p>Invariant: none of these threads calls the backup's disk. So a deadline, a restore or a close releases every view.
 * An application's views run in order on one thread, because they may share a connection. SQLite's copy and integrity check
 * have threads of their own, and so end their read transactions at the speed of the data disk.
 */
final class BackupViews implements AutoCloseable {
    private final OpenViews.Group group;
    private final ViewOutput.Check wanted;
    private final LowDiskLimit lowDisk;
    private final UnaryOperator<String> threadNames;
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private volatile boolean hasDatabase;
    private volatile boolean closed;

    BackupViews(
            OpenViews.Group group, ViewOutput.Check wanted, LowDiskLimit lowDisk, UnaryOperator<String> threadNames) {
        this.group = group;
        this.wanted = wanted;
        this.lowDisk = lowDisk;
        this.threadNames = threadNames;
    }

    /** Takes the views, and returns the whole state, which can be written after {@link #start}. Apply thread. */
    Snapshot capture(StateMachineRunner runner) {
        boolean early = runner.hasIndependentViews();
        Snapshot state = early ? runner.copy(group, this::pipeDatabase) : runner.copy(group);
        Snapshot check = runner.integrityCheck(group, this::requireWanted);
        Snapshot verdict = early ? pipe("backup-check", check, this::requireWanted, _ -> {}) : check;
        Snapshot all = out -> {
            try (group) {
                state.writeTo(out);
                verdict.writeTo(out);
            }
        };
        return pipeToDisk(all);
    }

    /** This pipe is also full while another mount is written, so its own waits do not count. */
    Snapshot pipeDatabase(Snapshot database) {
        hasDatabase = true;
        return pipe("backup-database", database, lowDisk.and(this::requireWanted), _ -> {});
    }

    Snapshot pipeToDisk(Snapshot all) {
        Snapshot pipe = pipe("backup-view", all, this::requireWanted, lowDisk::countWait);
        return out -> pipe.writeTo(new DataOutputStream(out) {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
                super.write(bytes, offset, length);
                lowDisk.endPause();
            }
        });
    }

    /** Whether a view holds a copy on the data disk, so that the {@link LowDiskLimit} applies. */
    boolean hasDatabase() {
        return hasDatabase;
    }

    private Snapshot pipe(String name, Snapshot view, ViewOutput.Check check, LongConsumer waits) {
        ViewPipe pipe = new ViewPipe(threadNames.apply(name), view, check, waits);
        threads.add(pipe.thread());
        return pipe;
    }

    void start() {
        threads.forEach(Thread::start);
    }

    List<Thread> threads() {
        return threads;
    }

    void requireWanted() throws IOException {
        wanted.run();
        group.requireNotCancelled();
        if (closed) {
            throw new IOException("the backup has failed");
        }
    }

    /** Releases the views, and waits for their threads. The backup's deadline does not depend on the calling thread. */
    @Override
    public void close() {
        closed = true;
        for (Thread thread : threads) {
            while (thread.isAlive()) {
                Waiting.forEnd(thread, System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
            }
        }
        group.close();
    }
}
