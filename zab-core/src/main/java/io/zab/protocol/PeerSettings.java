package io.zab.protocol;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BootId;
import java.time.Duration;
import java.util.SortedSet;

/**
 * The fixed settings of a peer.
 *
 * @param self this peer's id
 * @param voters the listed peers, who bootstrap a new cluster. At level 1 they are the voters for ever. At level 2 the
 *     log decides who votes, and a peer that is not in its own list is dial-only
 * @param priority breaks ties between candidates with equal histories, before the id does
 * @param boot the id of this process (rule A1)
 * @param payloadBytesMax the payload size that the limits allow for, and the limit of a new cluster in which no founder
 *     requests one
 * @param timings timeouts and intervals
 * @param limits size limits
 * @param level the feature level: 1, or 2 for voter changes and observers
 * @param identity which cluster this peer may start or join
 */
public record PeerSettings(
        PeerId self,
        SortedSet<PeerId> voters,
        int priority,
        BootId boot,
        int payloadBytesMax,
        Timings timings,
        Limits limits,
        int level,
        IdentitySettings identity) {
    /** The most voters that a change may leave. */
    public static final int VOTERS_MAX = 9;

    /** The most observers that a leader serves. */
    public static final int OBSERVERS_MAX = 128;

    /** Dial-only nodes leave memory for this many listening ones, so that they cannot prevent a voter change. */
    public static final int NEW_VOTERS_RESERVE = 2;

    /** Creates settings for level 1. */
    public PeerSettings(
            PeerId self,
            SortedSet<PeerId> voters,
            int priority,
            BootId boot,
            int payloadBytesMax,
            Timings timings,
            Limits limits) {
        this(self, voters, priority, boot, payloadBytesMax, timings, limits, 1);
    }

    /** Creates settings for a peer that bootstraps at once. */
    public PeerSettings(
            PeerId self,
            SortedSet<PeerId> voters,
            int priority,
            BootId boot,
            int payloadBytesMax,
            Timings timings,
            Limits limits,
            int level) {
        this(self, voters, priority, boot, payloadBytesMax, timings, limits, level, IdentitySettings.NONE);
    }

    /** Returns whether this peer accepts connections. A peer that does not is dial-only and can never vote. */
    public boolean listens() {
        return voters.contains(self);
    }

    /**
     * Timeouts and intervals. {@code io.zab.Timeouts} validates the relations between them.
     *
     * @param heartbeat the interval between heartbeats
     * @param followerTimeout how long a follower tolerates a silent leader
     * @param leaderTimeout how long a leader tolerates not hearing from a quorum
     * @param linkTimeout the silence after which a link is no longer considered two-way
     * @param discoveryTimeout how long a leader waits for a quorum to accept its epoch, and a follower for the offer
     * @param syncTimeout how long synchronisation may make no progress
     * @param finalizeWait how long a candidate waits for a better vote when a quorum agrees but other connected peers
     *     do not
     * @param diskStall how long a disk may complete no pending operation before it counts as stalled
     * @param handOver how long a transfer target has to catch up, and then again to take over
     */
    public record Timings(
            Duration heartbeat,
            Duration followerTimeout,
            Duration leaderTimeout,
            Duration linkTimeout,
            Duration discoveryTimeout,
            Duration syncTimeout,
            Duration finalizeWait,
            Duration diskStall,
            Duration handOver) {
        /** How long one call to the state machine may last before a leader transfers leadership. */
        public Duration applyStall() {
            return Duration.ofNanos(3 * diskStall.toNanos());
        }

        /** How long a step of a transfer may take on a poor link, where a few retransmissions would use up {@code handOver}. */
        public Duration handOverMax() {
            return Duration.ofNanos(8 * handOver.toNanos());
        }
    }

    /**
     * Size limits. The cache, the two windows and the undurable and uncommitted tails count each batch at its
     * {@linkplain #weigh weight}. Credit counts encoded bytes only, because two peers must agree on it.
     *
     * @param batchBytesMax the most bytes in a batch; a larger record gets a batch of its own
     * @param historyCacheBytes the size of the in-memory cache of recent batches
     * @param followerWindowBytes the most data sent to one follower and not yet acknowledged, if the leader has all the
     *     followers that it has memory for
     * @param applyWindowBytes the most data dispatched to the application and not yet applied
     * @param undurableTailBytes a leader stops proposing when this much is not yet durable on its own disk
     * @param uncommittedBytes a leader stops proposing when this much is not yet committed
     * @param forwardCreditBytes the most data forwarded by one follower and not yet batched
     * @param snapshotChunkBytes the most snapshot data in one message
     * @param batchRecordsMax the record count at which a batch is closed
     * @param epochRecordsMax the record count after which the leader starts a new epoch, well before the counter
     *     overflows
     * @param batchOverheadBytes the heap that holding one batch takes in addition to its bytes
     * @param catchUpLogBytes the most log retained for a lagging receiver, in addition to the length of its snapshot. A
     *     receiver that is slower than the log grows never catches up and must not fill this disk
     * @param followersMax the most other voters and observers whose buffers fit into a leader's memory. Only observers
     *     are refused for it, and every new voter starts as one
     */
    public record Limits(
            int batchBytesMax,
            long historyCacheBytes,
            long followerWindowBytes,
            long applyWindowBytes,
            long undurableTailBytes,
            long uncommittedBytes,
            long forwardCreditBytes,
            int snapshotChunkBytes,
            int batchRecordsMax,
            long epochRecordsMax,
            int batchOverheadBytes,
            long catchUpLogBytes,
            int followersMax) {
        private static final long COUNTERS_LEFT = 1 << 20;
        private static final long FULL_WINDOW_BYTES = 8 << 20;
        private static final int CATCH_UP_WINDOWS = 32;
        private static final int OBSERVER_DIVISOR = 8;
        private static final int PACKED_BYTES_MAX = 256 << 10;

        /** Creates limits that count no overhead and retain 32 follower windows of log for a lagging receiver. */
        public Limits(
                int batchBytesMax,
                long historyCacheBytes,
                long followerWindowBytes,
                long applyWindowBytes,
                long undurableTailBytes,
                long uncommittedBytes,
                long forwardCreditBytes,
                int snapshotChunkBytes,
                int batchRecordsMax,
                long epochRecordsMax) {
            this(
                    batchBytesMax,
                    historyCacheBytes,
                    followerWindowBytes,
                    applyWindowBytes,
                    undurableTailBytes,
                    uncommittedBytes,
                    forwardCreditBytes,
                    snapshotChunkBytes,
                    batchRecordsMax,
                    epochRecordsMax,
                    0,
                    CATCH_UP_WINDOWS * followerWindowBytes,
                    Integer.MAX_VALUE);
        }

        /**
         * Returns the size at which a block or batch is closed. G1 allocates arrays of 512 KiB and more in regions of
         * their own, which starts extra collections.
         */
        public int packedBytesMax() {
            return Math.min(batchBytesMax, PACKED_BYTES_MAX);
        }

        /**
         * Returns the size of a log read that fills a window. Each reader gets one read between two fsyncs, so smaller
         * reads could be slower than the log grows, and a peer that has fallen out of the cache would never catch up.
         */
        public int readBytes(long window, long used) {
            return (int) Math.min(Integer.MAX_VALUE, Math.max(window - used, Math.min(window, batchBytesMax)));
        }

        /** Returns the bytes that {@code batch} counts against a limit. */
        public int weigh(Batch batch) {
            return batch.lengthBytes() + batchOverheadBytes;
        }

        /**
         * Returns the window of each of a leader's other voters. They share the memory that it keeps for further voters,
         * which is at least two batches for each, unless observers use it. Every follower has memory for a full window.
         */
        public long voterWindowBytes(int voters, int observers) {
            long unused = Math.min(followersMax - observers, VOTERS_MAX - 1) - voters;
            if (followersMax == Integer.MAX_VALUE || voters == 0 || unused <= 0) {
                return followerWindowBytes;
            }
            long widened = followerWindowBytes + unused * 2 * batchBytesMax / voters;
            return Math.max(followerWindowBytes, Math.min(widened, FULL_WINDOW_BYTES));
        }

        /** Returns the unacknowledged data below which an observer is sent a further batch of any size. */
        public long observerWindowBytes() {
            return Math.max(1, followerWindowBytes / OBSERVER_DIVISOR);
        }

        /**
         * Returns the unacknowledged data up to which an observer is sent batches that fit. The leader has memory for one
         * full batch beyond the window. Smaller batches use it too, because a small heap leaves a window of only 32 KiB.
         */
        public long observerCapacityBytes() {
            return observerWindowBytes() + batchBytesMax;
        }

        /**
         * Returns the most snapshot data sent to one observer and not yet acknowledged. The observer forwards nothing
         * meanwhile, so the chunks use the memory of one forwarded batch as well as that of one sent batch.
         */
        public long observerSnapshotWindowBytes() {
            return Math.max(observerWindowBytes(), 2L * batchBytesMax);
        }

        /** Returns the most data forwarded by one observer and not yet batched. */
        public long observerCreditBytes() {
            return Math.max(1, forwardCreditBytes / OBSERVER_DIVISOR);
        }

        /** Returns the default limits. */
        public static Limits defaults() {
            return new Limits(
                    1 << 20,
                    32 << 20,
                    FULL_WINDOW_BYTES,
                    16 << 20,
                    16 << 20,
                    32 << 20,
                    8 << 20,
                    64 << 10,
                    4096,
                    Zxid.MAX_COUNTER - COUNTERS_LEFT);
        }
    }
}
