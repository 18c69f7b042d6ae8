package io.zab.runtime.log;

import io.zab.Role;
import io.zab.runtime.request.PendingTransfer;
import io.zab.runtime.status.DiskMeasurement;
import io.zab.runtime.status.NodeScope;
import io.zab.runtime.status.StatusBoard;
import io.zab.runtime.support.RuntimeMark;
import io.zab.storage.Store;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Monitors free disk space, because a write to a full disk stops the node. Below the reserve, the node rejects its own
 * proposals and asks once to transfer leadership, but still stores other nodes' proposals. It recovers at
 * {@link #resumeBytes}. A voter also rejects them while files that its next start needs are lost.
 *
 * <p>The log thread measures, because the call may block. Any thread may read the result.
 */
public final class DiskSpace {
    private static final long SPARE_RESERVE_BYTES_MIN = 32 << 20;

    private final Store store;
    private final long reserveBytes;
    private final NodeScope scope;
    private volatile DiskMeasurement latest = new DiskMeasurement(Long.MAX_VALUE, false, null);

    /** Set when a snapshot did not fit. That can happen between two measurements. */
    private final AtomicBoolean snapshotLackedSpace = new AtomicBoolean();

    /** Confined to the log thread. */
    private boolean transferRequested;

    private Consumer<Boolean> lossListener = _ -> {};

    public DiskSpace(Store store, long reserveBytes, NodeScope scope) {
        this.scope = scope;
        this.store = store;
        this.reserveBytes = reserveBytes;
    }

    /** While files are lost, the listener hears of it each second, and once when they are back. Call this before the log thread starts. */
    public void reportLossTo(Consumer<Boolean> listener) {
        lossListener = listener;
    }

    public DiskMeasurement latest() {
        return latest;
    }

    public long reserveBytes() {
        return reserveBytes;
    }

    /** The free space at which proposals are accepted again. It exceeds the reserve to prevent flapping. */
    public long resumeBytes() {
        return reserveBytes + reserveBytes / 8;
    }

    /**
     * Measures the free space. The log thread calls this every second, assuming the reserve outlasts a second of
     * writes.
     */
    void measure() {
        try {
            if (store.exists()) { // DirectoryMonitor reports a deleted directory
                update(store.usableBytes());
            }
        } catch (IOException e) {
            // A failing disk is detected by writes, so this is only a warning.
            scope.log().warnRateLimited("disk-space", "cannot determine the free disk space: " + e);
        }
    }

    /** Whether the log may keep spare segments. They are freed well before the node rejects proposals. */
    boolean allowsSpares() {
        return !snapshotLackedSpace.getAndSet(false)
                && latest.usableBytes() / 2 >= Math.max(reserveBytes, SPARE_RESERVE_BYTES_MIN);
    }

    /**
     * The free space that a new snapshot must leave for the log. Any thread.
     *
     * <p>A snapshot that does not fit is retried, but a log write that does not fit stops the node, and all nodes take
     * snapshots at the same zxid. On a low disk a snapshot may free space by replacing old segments, so it may use half
     * of what remains.
     */
    public long logReserveBytes() {
        return Math.min(reserveBytes, usable()) / 2;
    }

    /** An export frees no log, so it must leave the log and the live database more than the reserve. Any thread. */
    public long exportReserveBytes() {
        return Math.min(2 * resumeBytes(), latest.usableBytes() / 2);
    }

    /** Throws if fewer than {@code bytes} are free. Any thread. */
    public void require(long bytes) throws IOException {
        long usable = usable();
        if (usable < bytes) {
            snapshotLackedSpace.set(true);
            throw new IOException(
                    "only " + usable + " bytes of disk space are free, and they are reserved for the log");
        }
    }

    /** Treats unknown free space as unlimited, because some file systems do not report it. */
    private long usable() {
        try {
            return store.usableBytes();
        } catch (IOException _) {
            return Long.MAX_VALUE;
        }
    }

    /** Returns whether the other voters are too few to register a new directory for this one. */
    boolean isNeededForQuorum() {
        return !scope.board().isObserver()
                && scope.board().peer().members().voters().size() <= 2;
    }

    /** An observer's files hold no acknowledged write, so their loss changes nothing here. */
    void onFilesChecked(@Nullable String found) {
        String loss = scope.board().isObserver() ? null : found;
        boolean recovered = loss == null && latest.loss() != null;
        latest = new DiskMeasurement(latest.usableBytes(), latest.low(), loss);
        if (loss != null || recovered) {
            lossListener.accept(loss != null);
        }
        if (recovered) {
            scope.log().info("the data directory is complete again");
        }
    }

    void update(long usable) {
        boolean was = latest.low();
        boolean low = usable < (was ? resumeBytes() : reserveBytes);
        latest = new DiskMeasurement(usable, low, latest.loss());
        if (low) {
            RuntimeMark.DISK_LOW.hit();
            scope.log().warnRateLimited("disk-low", describeLow(usable));
            requestTransfer();
        } else if (was) {
            RuntimeMark.DISK_NO_LONGER_LOW.hit();
            transferRequested = false;
            scope.log().info("disk space has recovered to " + usable + " bytes: this node accepts proposals again");
        }
    }

    private String describeLow(long usable) {
        return "disk space is low: " + usable + " bytes are free, below the reserve of " + reserveBytes
                + " bytes. This node rejects proposals until " + resumeBytes()
                + " bytes are free. Free some space: the node still stores other nodes' proposals and"
                + " stops if the disk fills up";
    }

    /** Returns why this node's disk, or those of the voters, make it reject proposals, or null. Any thread. */
    public @Nullable String problem() {
        DiskMeasurement now = latest;
        if (now.loss() != null) {
            return now.loss();
        }
        if (now.low()) {
            return describeLow(now.usableBytes());
        }
        return scope.board().lacksIntactQuorum() ? StatusBoard.NO_INTACT_QUORUM : null;
    }

    /** Requests a leadership transfer once per low period, because the other nodes may be just as full. */
    private void requestTransfer() {
        if (!transferRequested
                && scope.board().peer().role() == Role.LEADING
                && scope.board().peer().ready()) {
            RuntimeMark.TRANSFER_FOR_LOW_DISK.hit();
            transferRequested = true;
            PendingTransfer transfer = new PendingTransfer(null, () -> {}, null);
            var _ = transfer.future().whenComplete((_, cause) -> {
                if (cause != null) {
                    scope.log().info("this node keeps leading although it rejects proposals: " + cause.getMessage());
                }
            });
            scope.mailbox().put(transfer);
        }
    }
}
