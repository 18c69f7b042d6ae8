package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.ZabNode;
import io.zab.Zxid;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that each view is written exactly once, and never during a restore. */
@Timeout(60)
class ViewLifecycleTest {
    private static final Duration WAIT = Duration.ofSeconds(20);

    /** Counts its open views. While {@link #endless} is set, a new view writes until a write fails. */
    private static final class Database extends Journal {
        final AtomicInteger open = new AtomicInteger();
        final AtomicInteger openAtRestore = new AtomicInteger();
        final AtomicInteger failedWrites = new AtomicInteger();
        volatile boolean endless;
        volatile Runnable onSnapshot = () -> {};
        volatile Runnable onFailedWrite = () -> {};

        @Override
        @SuppressWarnings("LoopConditionChecker") // The loop ends when a write fails.
        public synchronized Snapshot snapshot() {
            onSnapshot.run();
            Snapshot lines = super.snapshot();
            boolean untilFailure = endless;
            endless = false;
            open.incrementAndGet();
            return out -> {
                try {
                    lines.writeTo(out);
                    while (untilFailure) {
                        out.write(0);
                        out.flush();
                        LockSupport.parkNanos(1_000_000);
                    }
                } catch (IOException e) {
                    failedWrites.incrementAndGet();
                    onFailedWrite.run();
                    throw new IllegalStateException("a wrapped failure", e);
                } finally {
                    open.decrementAndGet();
                }
            };
        }

        @Override
        public synchronized void restore(DataInputStream in) throws IOException {
            openAtRestore.addAndGet(open.get());
            super.restore(in);
        }
    }

    @TempDir
    Path folder;

    private final RuntimeCluster cluster = new RuntimeCluster("views", 3);
    private int followerId;
    private ZabNode leader;
    private ZabNode follower;
    private Database database;

    @BeforeEach
    void start() {
        cluster.ids()
                .forEach(id -> cluster.start(
                        id,
                        new Database(),
                        builder -> builder.segmentBytes(64 << 10).snapshotEvery(100, 1 << 20)));
        cluster.awaitAllReady();
        leader = cluster.node(cluster.leader());
        followerId = cluster.follower();
        follower = cluster.node(followerId);
        database = (Database) cluster.journal(followerId);
        follower.propose(Journal.bytes("first")).join();
    }

    @AfterEach
    void close() {
        cluster.close();
        assertThat(database.open).hasValue(0);
        assertThat(database.openAtRestore).hasValue(0);
    }

    private void awaitEndlessView() {
        cluster.await("an endless view", () -> !database.endless && database.open.get() > 0);
    }

    /** Disconnects the follower until no other node has the log that it needs. */
    private void forceTransfer() {
        cluster.ids().stream().filter(id -> id != followerId).forEach(id -> cluster.network.cut(followerId, id));
        for (int round = 0; round < 4; round++) {
            for (int i = 0; i < 20; i++) {
                leader.propose(Journal.bytes("x".repeat(60_000))).join();
            }
            leader.admin().takeSnapshot(WAIT).join();
        }
        cluster.network.heal();
    }

    @Test
    @Tag("integration")
    void restoreCancelsSnapshotAndWaitsForItsView() {
        database.endless = true;
        var _ = follower.admin().takeSnapshot(WAIT);
        awaitEndlessView();

        forceTransfer();

        cluster.awaitLines(81, followerId);
        assertThat(database.restored()).isPositive();
        assertThat(database.failedWrites).hasValue(1);
        follower.propose(Journal.bytes("last")).join();
        assertThat(follower.admin().takeSnapshot(WAIT)).succeedsWithin(WAIT);
    }

    @Test
    @Tag("integration")
    void backupBeginsAgainAfterRestore() {
        database.endless = true;
        CompletableFuture<Zxid> backup = follower.admin().backup(folder.resolve("backup"), WAIT);
        awaitEndlessView();

        forceTransfer();

        assertThat(backup.join())
                .isGreaterThanOrEqualTo(database.lines().get(80).zxid());
        assertThat(database.restored()).isPositive();
        assertThat(folder.toFile().list()).containsExactly("backup");
    }

    @Test
    @Tag("integration")
    void repairCancelsViewOfBackup() {
        database.endless = true;
        CompletableFuture<Zxid> backup = follower.admin().backup(folder.resolve("backup"), WAIT);
        awaitEndlessView();

        leader.admin()
                .forceRepair(PeerId.of(followerId), leader.status().id(), WAIT)
                .join();

        assertThat(database.restored()).isEqualTo(1);
        assertThat(database.failedWrites).hasValue(1);
        assertThat(backup).succeedsWithin(WAIT);
    }

    @Test
    void nodeIsNotReadyWhileRestoreWaitsForView() {
        Semaphore mayReturn = new Semaphore(0);
        database.onFailedWrite = mayReturn::acquireUninterruptibly;
        database.endless = true;
        var _ = follower.admin().takeSnapshot(WAIT);
        awaitEndlessView();

        forceTransfer();

        cluster.await(
                "a waiting restore",
                () -> String.valueOf(follower.status().notReadyReason()).contains("a restore waits for the writeTo"));
        assertThat(database.restored()).isZero();
        mayReturn.release(100); // The close may cancel the view of an automatic comparison.
        cluster.awaitLines(81, followerId);
    }

    @Test
    void viewOfAbandonedBackupIsReleased() {
        Semaphore mayReturn = new Semaphore(0);
        database.onSnapshot = mayReturn::acquireUninterruptibly;
        CompletableFuture<Zxid> backup = follower.admin().backup(folder.resolve("backup"), WAIT);
        cluster.await("a call of snapshot()", mayReturn::hasQueuedThreads);
        backup.cancel(false);
        cluster.await("the end of the backup", () -> folder.toFile().list().length == 0);

        mayReturn.release(100);

        cluster.await("the release", () -> database.failedWrites.get() == 1);
    }
}
