package io.zab.protocol;

import io.zab.Zxid;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a peer must know about its driver and the application.
 *
 * @param groupsCommits whether requests wait briefly for others. The driver must then honour {@code Peer.groupDelayNanos}
 * @param snapshotForEmptyPeer returns the least position of a snapshot that an empty peer should wait for, or {@link Zxid#NONE}
 * @param recordNanos the mean duration of a transaction, from which the peer estimates a replay; 0 if unknown
 * @param database if present, the peer applies only records that are durable here, and keeps the log for voters that are behind
 * @param stopsIfOrphaned whether this is a stateless observer, which stops when its cluster has been replaced
 * @param links how leadership transfers take bad links into account
 * @param sparesObserverTraffic whether this peer saves messages and work on its links to or from dial-only observers (rule O7).
 *     Without it, the peer acts like one of release 0.13.0
 */
public record DriverSettings(
        boolean groupsCommits,
        Supplier<Zxid> snapshotForEmptyPeer,
        LongSupplier recordNanos,
        @Nullable Database database,
        boolean stopsIfOrphaned,
        LinkPolicy links,
        boolean sparesObserverTraffic) {
    /** How long an empty peer waits for a new snapshot. One that takes longer has failed, or is too large to save much. */
    public static final long FRESH_SNAPSHOT_WAIT_NANOS = 5_000_000_000L;

    public static final DriverSettings NONE = new DriverSettings(false, () -> Zxid.NONE, () -> 0, null, false);

    /** Creates settings under which transfers ignore the links. */
    public DriverSettings(
            boolean groupsCommits,
            Supplier<Zxid> snapshotForEmptyPeer,
            LongSupplier recordNanos,
            @Nullable Database database,
            boolean stopsIfOrphaned) {
        this(groupsCommits, snapshotForEmptyPeer, recordNanos, database, stopsIfOrphaned, LinkPolicy.IGNORE);
    }

    /** Creates settings under which a dial-only observer is treated like any follower. */
    public DriverSettings(
            boolean groupsCommits,
            Supplier<Zxid> snapshotForEmptyPeer,
            LongSupplier recordNanos,
            @Nullable Database database,
            boolean stopsIfOrphaned,
            LinkPolicy links) {
        this(groupsCommits, snapshotForEmptyPeer, recordNanos, database, stopsIfOrphaned, links, false);
    }

    /** What a leader does about lossy and slow links (rule L13). */
    public enum LinkPolicy {
        /** Nothing. The simulator's ordinary runs use it, so that a seed keeps its trace across releases. */
        IGNORE,
        /** A requested transfer gets the time that the links need. */
        ALLOW_TIME,
        /** In addition, a leader with a poor link gives way. */
        GIVE_WAY;

        public boolean givesWay() {
            return this == GIVE_WAY;
        }
    }

    /** The size of the recovered log, and how much log is worth keeping to spare a voter a full copy of the database. */
    public record Database(long logBytes, LongSupplier keptBytesMax) {}
}
