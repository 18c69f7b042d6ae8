package io.zab.embedded.internal.backup;

import io.zab.NodeClosedException;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.ZabException;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.concurrent.RelayedLogger;
import io.zab.embedded.internal.backup.BackupFolder.Backup;
import io.zab.runtime.continuous.LogCleanup;
import io.zab.runtime.continuous.LogCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Writes a node's backups on a thread that sleeps until the next is due. Thread-safe.
 *
 * <p>The newest file decides when that is, so restarts neither delay backups nor add any. Each cluster id has its own
 * folder, so a cluster that lost its data never deletes the backups of its predecessor. With a continuous plan it also starts
 * the {@link LogCopy}, which may ask for a backup earlier.
 */
public final class ScheduledBackups implements AutoCloseable {
    private static final Logger LOG = RelayedLogger.of("io.zab.embedded.backup");
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration WRITE_TIMEOUT = Duration.ofHours(1);
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);
    private static final long RETRY_SECONDS_MIN = 5;
    private static final long RETRY_SECONDS_MAX = 900;
    private static final long URGENT_RETRY_NANOS = TimeUnit.SECONDS.toNanos(RETRY_SECONDS_MIN);
    /** Observers choose their ids from here upwards. */
    private static final int RANDOM_ID_MIN = 32_768;

    private final ZabNode node;
    private final BackupPlan plan;
    private final InstantSource clock;
    private final Thread thread;
    private final @Nullable LogCopy logCopy;
    private final Semaphore wakeups = new Semaphore(0);
    private volatile long newestNanos = System.nanoTime();
    private volatile boolean hasBackup;
    private volatile boolean closed;

    ScheduledBackups(ZabNode node, BackupPlan plan, InstantSource clock) {
        this.node = node;
        this.plan = plan;
        this.clock = clock;
        this.logCopy = plan.continuous() ? ((LogCopy.Owner) node.admin()).logCopy() : null;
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

    public @Nullable Supplier<Duration> lagIfContinuous() {
        return logCopy == null ? null : logCopy::lag;
    }

    /** Returns the age of the oldest committed record that the copy of the log lacks. It is zero without a copy. */
    public Duration lag() {
        return logCopy == null ? Duration.ZERO : logCopy.lag();
    }

    void run() {
        long retrySeconds = RETRY_SECONDS_MIN;
        try {
            while (!closed) {
                try {
                    Duration pause = writeIfDue();
                    retrySeconds = RETRY_SECONDS_MIN;
                    boolean _ = wakeups.tryAcquire(pause.toNanos(), TimeUnit.NANOSECONDS);
                } catch (IOException | ExecutionException | TimeoutException | RuntimeException | OutOfMemoryError e) {
                    Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
                    if (closed
                            || cause instanceof NodeClosedException
                            || node.status().role() == Role.STOPPED) {
                        return;
                    }
                    if (logCopy != null && e instanceof TimeoutException) {
                        continue; // The copy must begin as soon as the node is ready, which a pause would miss.
                    }
                    Duration pause = Duration.ofSeconds(
                            Math.min(retrySeconds, plan.interval().toSeconds()));
                    retrySeconds = Math.min(2 * retrySeconds, RETRY_SECONDS_MAX);
                    LOG.warn(
                            "The scheduled backup to {} failed, and is retried in {} s: {}",
                            plan.directory(),
                            pause.toSeconds(),
                            String.valueOf(cause));
                    awaitRetry(pause);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** The copy of the log ends a long pause when it finds that the share has returned. */
    private void awaitRetry(Duration pause) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(Math.min(pause.toNanos(), URGENT_RETRY_NANOS));
        boolean _ = wakeups.tryAcquire(pause.toNanos() - URGENT_RETRY_NANOS, TimeUnit.NANOSECONDS);
    }

    /** Returns the time until the next backup. */
    Duration writeIfDue() throws IOException, ExecutionException, TimeoutException, InterruptedException {
        BackupFolder folder = awaitFolder();
        LogCopy copy = startLogCopy(folder);
        wakeups.drainPermits();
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
        boolean scheduled = !hasBackup || !overdue().isZero();
        String early = scheduled || copy == null ? null : copy.whyBackupIsDue();
        if (early != null) {
            LOG.info("Writing a backup before its time, because {}", early);
        }
        if (scheduled || early != null) {
            write(folder, newest == null ? 1 : newest.number() + 1, copy);
        }
        // Observers wake at different times, so that the first usually writes the backup for all.
        long spread = folder.shared() ? Math.min(plan.interval().toMillis() / 10, TimeUnit.MINUTES.toMillis(10)) : 0;
        return plan.interval()
                .minus(age())
                .plusMillis(ThreadLocalRandom.current().nextLong(spread + 1));
    }

    /** Returns null without a copy. A node that skips data can write no backup for its log to follow. */
    private @Nullable LogCopy startLogCopy(BackupFolder folder) throws TimeoutException, InterruptedException {
        if (logCopy != null && !logCopy.isStarted()) {
            node.awaitReady(READY_TIMEOUT);
            if (node.admin().incompleteReason() != null) {
                return null;
            }
            String clusterId = Objects.requireNonNull(node.admin().clusterId());
            logCopy.start(folder.path(), clusterId, node.status().id().value(), wakeups::release);
        }
        return logCopy;
    }

    private void write(BackupFolder folder, long number, @Nullable LogCopy copy)
            throws IOException, ExecutionException, TimeoutException, InterruptedException {
        node.awaitReady(READY_TIMEOUT);
        folder.deletePartialFiles(clock.instant());
        long started = System.nanoTime();
        Path file = folder.file(number, clock.instant(), node.status().id().value());
        Zxid zxid = writeMakingRoom(folder, file, copy);
        newestNanos = started;
        hasBackup = true;
        LOG.info("Wrote the backup {} at zxid {}", file, zxid);
        try {
            deleteOutdated(folder, copy);
        } catch (IOException | ZabException e) {
            LOG.warn("Cannot delete an old backup. Check the permissions of {}: {}", folder.path(), e.toString());
        }
        if (copy != null) {
            copy.onBackup(file, zxid);
        }
    }

    private Zxid writeMakingRoom(BackupFolder folder, Path file, @Nullable LogCopy copy)
            throws IOException, ExecutionException, InterruptedException {
        while (true) {
            try {
                return node.admin().backup(file, WRITE_TIMEOUT).get();
            } catch (ExecutionException e) {
                boolean ofDisk =
                        e.getCause() instanceof ZabException failure && failure.getCause() instanceof IOException;
                if (copy == null || !ofDisk || !copy.makeRoomForBackup()) {
                    throw e;
                }
                folder.retainNewest(plan.keep());
            }
        }
    }

    /** Early backups do not shorten the time that the scheduled ones would cover, unless the disk is full. */
    private void deleteOutdated(BackupFolder folder, @Nullable LogCopy copy) throws IOException {
        if (copy == null || copy.hasRunOutOfSpace()) {
            folder.retainNewest(plan.keep());
        } else {
            Instant now = clock.instant();
            Duration covered = plan.interval().multipliedBy(plan.keep() - 1L);
            folder.retain(
                    plan.keep(),
                    time -> !time.isAfter(now) && Duration.between(time, now).compareTo(covered) < 0);
        }
        if (copy == null) {
            LogCleanup.deleteUnneeded(folder.path()); // An earlier process may have copied its log.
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
