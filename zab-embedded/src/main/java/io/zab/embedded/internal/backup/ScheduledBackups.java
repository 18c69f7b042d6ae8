package io.zab.embedded.internal.backup;

import io.zab.NodeClosedException;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.concurrent.RelayedLogger;
import io.zab.embedded.internal.backup.BackupFolder.Backup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;

/**
 * Writes a node's backups on a thread that sleeps until the next is due. Thread-safe.
 *
 * <p>The newest file decides when that is, so restarts neither delay backups nor add any. Each cluster id has its own
 * folder, so a cluster that lost its data never deletes the backups of its predecessor.
 */
public final class ScheduledBackups implements AutoCloseable {
    private static final Logger LOG = RelayedLogger.of("io.zab.embedded.backup");
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration WRITE_TIMEOUT = Duration.ofHours(1);
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);
    private static final long RETRY_SECONDS_MIN = 5;
    private static final long RETRY_SECONDS_MAX = 900;
    /** Observers choose their ids from here upwards. */
    private static final int RANDOM_ID_MIN = 32_768;

    private final ZabNode node;
    private final BackupPlan plan;
    private final InstantSource clock;
    private final Thread thread;
    private volatile long newestNanos = System.nanoTime();
    private volatile boolean hasBackup;
    private volatile boolean closed;

    ScheduledBackups(ZabNode node, BackupPlan plan, InstantSource clock) {
        this.node = node;
        this.plan = plan;
        this.clock = clock;
        this.thread = new Thread(
                this::run,
                "zab-" + node.status().cluster() + "-" + node.status().id() + "-backup-schedule");
        thread.setDaemon(true);
    }

    public static ScheduledBackups start(ZabNode node, BackupPlan plan) {
        ScheduledBackups backups = new ScheduledBackups(node, plan, InstantSource.system());
        backups.thread.start();
        return backups;
    }

    /** Returns the age of the newest backup, or the time since the start if none is known. */
    public Duration age() {
        return Duration.ofNanos(System.nanoTime() - newestNanos);
    }

    /** Returns how long a backup has been due, or zero. The first is due at the start. */
    public Duration overdue() {
        Duration late = hasBackup ? age().minus(plan.interval()) : age();
        return late.isNegative() ? Duration.ZERO : late;
    }

    void run() {
        long retrySeconds = RETRY_SECONDS_MIN;
        try {
            while (!closed) {
                Duration pause;
                try {
                    pause = writeIfDue();
                    retrySeconds = RETRY_SECONDS_MIN;
                } catch (IOException | ExecutionException | TimeoutException | RuntimeException | OutOfMemoryError e) {
                    Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
                    if (closed
                            || cause instanceof NodeClosedException
                            || node.status().role() == Role.STOPPED) {
                        return;
                    }
                    pause = Duration.ofSeconds(
                            Math.min(retrySeconds, plan.interval().toSeconds()));
                    retrySeconds = Math.min(2 * retrySeconds, RETRY_SECONDS_MAX);
                    LOG.warn(
                            "The scheduled backup to {} failed, and is retried in {} s: {}",
                            plan.directory(),
                            pause.toSeconds(),
                            String.valueOf(cause));
                }
                TimeUnit.NANOSECONDS.sleep(pause.toNanos());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the time until the next backup. */
    Duration writeIfDue() throws IOException, ExecutionException, TimeoutException, InterruptedException {
        BackupFolder folder = awaitFolder();
        Files.createDirectories(folder.path());
        try {
            folder.recordAddresses(node.admin().addresses().values());
        } catch (IOException e) {
            LOG.warn("Cannot record the cluster's addresses in {}: {}", folder.path(), e.toString());
        }
        Backup newest = folder.newest().orElse(null);
        Instant now = clock.instant();
        // A backup from the future has an unknown age.
        if (newest == null || newest.time().isAfter(now.plus(CLOCK_SKEW_MAX))) {
            hasBackup = false;
        } else {
            long age = TimeUnit.NANOSECONDS.convert(Duration.between(newest.time(), now));
            newestNanos = System.nanoTime() - Math.clamp(age, 0, Long.MAX_VALUE / 2);
            hasBackup = true;
        }
        if (!hasBackup || !overdue().isZero()) {
            write(folder, newest == null ? 1 : newest.number() + 1);
        }
        // Observers wake at different times, so that the first usually writes the backup for all.
        long spread = folder.shared() ? Math.min(plan.interval().toMillis() / 10, TimeUnit.MINUTES.toMillis(10)) : 0;
        return plan.interval()
                .minus(age())
                .plusMillis(ThreadLocalRandom.current().nextLong(spread + 1));
    }

    private void write(BackupFolder folder, long number)
            throws IOException, ExecutionException, TimeoutException, InterruptedException {
        node.awaitReady(READY_TIMEOUT);
        folder.deletePartialFiles(clock.instant());
        long started = System.nanoTime();
        Path file = folder.file(number, clock.instant(), node.status().id().value());
        Zxid zxid = node.admin().backup(file, WRITE_TIMEOUT).get();
        newestNanos = started;
        hasBackup = true;
        LOG.info("Wrote the backup {} at zxid {}", file, zxid);
        try {
            folder.retainNewest(plan.keep());
        } catch (IOException e) {
            LOG.warn("Cannot delete an old backup. Check the permissions of {}: {}", folder.path(), e.toString());
        }
    }

    private BackupFolder awaitFolder() throws TimeoutException, InterruptedException {
        while (node.admin().clusterId() == null) {
            node.awaitReady(READY_TIMEOUT);
            // A new node may be ready just before it knows the cluster id.
            Thread.sleep(20);
        }
        PeerId id = node.status().id();
        boolean randomId =
                id.value() >= RANDOM_ID_MIN && !node.admin().members().voters().contains(id);
        Path cluster = plan.directory()
                .resolve(node.status().cluster() + "-" + node.admin().clusterId());
        return new BackupFolder(cluster.resolve(randomId ? "observers" : "node-" + id.value()), randomId);
    }

    /** Ends the schedule, and waits at most a second for a disk that hangs. Closing the node abandons a running backup. */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            thread.join(1_000);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
