package io.zab.embedded.internal.backup;

import io.zab.PeerAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks for scheduled backups which show that an empty node's cluster has existed before. Thread-safe. */
public final class EarlierBackups {
    private static final Logger LOG = LoggerFactory.getLogger("io.zab.embedded.Zab");
    private static final String CLUSTER_ID = "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}";
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long AWAIT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A replaced node joins its cluster within this time, and needs no warning. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Path directory;
    private final Pattern folderName;
    private final List<String> addresses;
    private final String clusterSetting;

    private @Nullable String obstacle;
    private @Nullable String warning;
    private @Nullable String logged;
    private boolean asked;
    private boolean searching;
    private boolean answered;
    private long askedNanos;
    private long retryNanos = System.nanoTime();

    /**
     * Prepares the search.
     *
     * @param peers the node's peer list. Without addresses, every backup of the cluster's name counts
     * @param clusterSetting the name under which the user sets {@code cluster}
     */
    public EarlierBackups(BackupPlan plan, String cluster, Collection<PeerAddress> peers, String clusterSetting) {
        this.directory = plan.directory();
        this.folderName = Pattern.compile(Pattern.quote(cluster + "-") + CLUSTER_ID);
        this.addresses = BackupFolder.comparable(peers);
        this.clusterSetting = clusterSetting;
        this.obstacle = unknown("it has not answered yet");
    }

    /** Returns why the node must not create a cluster, or null. It never blocks, and searches until it has an answer. */
    public synchronized @Nullable String obstacle() {
        long now = System.nanoTime();
        if (!asked) {
            asked = true;
            askedNanos = now;
        }
        if (!answered && !searching && now - retryNanos >= 0) {
            Thread.ofPlatform().daemon().name("zab-backup-dir").start(this::search);
            searching = true;
        }
        String report = obstacle != null && now - askedNanos >= QUIET_NANOS ? "not ready: " + obstacle : warning;
        if (report != null && !report.equals(logged)) {
            LOG.warn("{}", report);
            logged = report;
        }
        return obstacle;
    }

    /** Like {@link #obstacle}, but waits up to a minute for the answer. */
    public @Nullable String awaitObstacle() {
        long deadline = System.nanoTime() + AWAIT_NANOS;
        while (obstacle() != null
                && !isAnswered()
                && deadline - System.nanoTime() > 0
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        return obstacle();
    }

    private synchronized boolean isAnswered() {
        return answered;
    }

    private void search() {
        try {
            Path found = find();
            finish(true, found == null ? null : describe(found));
        } catch (IOException | UncheckedIOException e) {
            finish(false, unknown(e.toString()));
        }
    }

    private synchronized void finish(boolean isAnswer, @Nullable String reason) {
        answered = isAnswer;
        obstacle = reason;
        searching = false;
        retryNanos = System.nanoTime() + RETRY_NANOS;
    }

    private @Nullable Path find() throws IOException {
        for (Path ofCluster : BackupFolder.entries(directory)) {
            if (folderName.matcher(String.valueOf(ofCluster.getFileName())).matches()) {
                for (Path ofNode : BackupFolder.entries(ofCluster)) {
                    if (counts(new BackupFolder(ofNode, false))) {
                        return ofCluster;
                    }
                }
            }
        }
        return null;
    }

    private boolean counts(BackupFolder folder) throws IOException {
        if (!folder.hasBackups()) {
            return false;
        }
        if (addresses.isEmpty()) {
            return true;
        }
        List<String> theirs = folder.addresses();
        if (theirs.isEmpty()) {
            synchronized (this) {
                warning = folder.path() + " holds backups with this cluster's name but no addresses, so this empty node"
                        + " may create a new cluster. If they are its own, stop the nodes and restore one";
            }
        }
        return !Collections.disjoint(addresses, theirs);
    }

    private String describe(Path found) {
        return "this node is empty, but " + found + " holds backups of an earlier cluster with its name"
                + (addresses.isEmpty() ? "" : " and one of its addresses")
                + ", so it creates no new one. If they belong to another service, give this one its own "
                + clusterSetting + " and a new data directory. Otherwise mount its data directory"
                + (addresses.isEmpty() ? "" : ", start the other voters")
                + " or restore a backup. To start afresh without that data, move that folder away and restart";
    }

    private String unknown(String error) {
        return "this node is empty, and creates no new cluster until it can check " + directory
                + " for backups of an earlier one (" + error + "). Make that directory readable";
    }
}
