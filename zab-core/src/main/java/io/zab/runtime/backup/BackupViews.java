package io.zab.runtime.backup;

import io.zab.Snapshot;
import io.zab.runtime.apply.StateMachineRunner;
import io.zab.runtime.mount.OpenViews;
import io.zab.runtime.support.NodeLog;
import io.zab.storage.ViewOutput;
import io.zab.transport.Waiting;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * The views of one attempt at a backup, and the threads that write them. Thread-safe.
 *
 * <p>Invariant: none of these threads calls the backup's disk. So a database's copy and integrity check end their read
 * transactions at the speed of the data disk, and a deadline, a restore or a close releases every view.
 */
final class BackupViews implements AutoCloseable {
    private final OpenViews.Group group;
    private final ViewOutput.Check wanted;
    private final ViewOutput.Check afterDatabaseWait;
    private final NodeLog log;
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private volatile boolean closed;

    BackupViews(OpenViews.Group group, ViewOutput.Check wanted, ViewOutput.Check afterDatabaseWait, NodeLog log) {
        this.group = group;
        this.wanted = wanted;
        this.afterDatabaseWait = afterDatabaseWait;
        this.log = log;
    }

    /** Takes the views, and returns the whole state, which can be written after {@link #start}. Apply thread. */
    Snapshot capture(StateMachineRunner runner) {
        Snapshot state = runner.copy(group, database -> pipe("backup-database", database, afterDatabaseWait));
        Snapshot check = runner.integrityCheck(group, this::requireWanted);
        Snapshot verdict = check == null ? out -> {} : pipe("backup-check", check, () -> {});
        Snapshot all = out -> {
            try (group) {
                state.writeTo(out);
                verdict.writeTo(out);
            }
        };
        return pipe("backup-view", all, () -> {});
    }

    private Snapshot pipe(String name, Snapshot view, ViewOutput.Check afterWait) {
        ViewPipe pipe = new ViewPipe(log.threadName(name), view, this::requireWanted, afterWait);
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
