package io.zab.runtime.admission;

import io.zab.protocol.PeerSettings;
import io.zab.runtime.support.NodeLog;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Derives a node's buffer limits from its heap budget. All limits shrink by the same factor until the heap that they
 * allow in the worst case fits the budget.
 *
 * <p>Limits never exceed their full size, however large the budget. A follower relies on that: its leader chooses the
 * follower window and the forward credit, so every node reserves heap for both at full size.
 *
 * <p>A node whose cluster can grow sizes its limits for the most voters and for a part of its budget. The limits then
 * never have to change. As a leader, it admits observers while their worst case fits into the rest, and lends the memory
 * of absent voters to the windows of the others.
 */
public final class MemoryBudget {
    private static final String REMEDY = "Increase the heap (-Xmx) or correct memoryBudget(...)";

    /** The limits for a node's outstanding requests. */
    public record Outstanding(int requests, long bytes) {}

    private static final int MIB = 1 << 20;
    private static final PeerSettings.Limits FULL = PeerSettings.Limits.defaults();
    private static final Outstanding FULL_OUTSTANDING = new Outstanding(16_384, 64 * MIB);

    /** A scale is a number of 256ths of the full size. */
    private static final int SCALE_FULL = 256;

    private static final int SCALE_MIN = 8;

    /** Request counts cost little heap, so they shrink only below this scale. */
    private static final int SCALE_FULL_REQUESTS = 64;

    /**
     * The most heap that an array takes per byte. G1 gives an array of over half a region whole regions, so a payload
     * of 1 MiB takes 2 MiB. The factor holds for every region size.
     */
    private static final int ARRAY_FACTOR = 2;

    /** A batch's objects, its zxids and its entries in the cache and the queues. */
    private static final int BATCH_OVERHEAD_BYTES = 256;

    /** The objects of one proposal and of one local read, because each kind has its own permits. */
    private static final int PERMIT_OVERHEAD_BYTES = 512 + 256;

    /** The log's write buffer, and the buffers for reading the log and for writing and reading a snapshot. */
    private static final int STORAGE_BYTES = 3 * MIB;

    /** With dynamic membership, the most voters get one part in this many of the budget. */
    private static final int VOTERS_SHARE = 3;

    /** With dynamic membership, even a single voter needs the memory to grow to this size. */
    private static final int DYNAMIC_PEERS_MIN = 3;

    /**
     * A leader commits at most one log tail per round trip, and pays for it once, not per node. So with dynamic membership, the
     * tail shrinks only to this size, or to one part in {@link #TAIL_SHARE} of the budget.
     */
    private static final int TAIL_FLOOR_BYTES = 8 * MIB;

    private static final int TAIL_SHARE = 32;

    private final long budgetBytes;
    private final int payloadBytesMax;
    private final int peers;
    private final @Nullable Outstanding fixed;
    private final int scale;

    /** The followers that the node's own settings allow, if the cluster has a higher payload limit; otherwise 0. */
    private final int followersKept;

    private final long tailBytesMin;

    private MemoryBudget(long budgetBytes, int payloadBytesMax, int peers, @Nullable Outstanding fixed, int scale) {
        this(budgetBytes, payloadBytesMax, peers, fixed, scale, 0, 0);
    }

    private MemoryBudget(
            long budgetBytes,
            int payloadBytesMax,
            int peers,
            @Nullable Outstanding fixed,
            int scale,
            int followersKept,
            long tailBytesMin) {
        this.followersKept = followersKept;
        this.tailBytesMin = tailBytesMin;
        this.budgetBytes = budgetBytes;
        this.payloadBytesMax = payloadBytesMax;
        this.peers = peers;
        this.fixed = fixed;
        this.scale = scale;
    }

    /**
     * Returns the largest limits that fit the budget, or the smallest limits if none do.
     *
     * @param peers the size of the cluster
     * @param fixed request limits that must not be scaled, or null
     */
    public static MemoryBudget fit(long budgetBytes, int payloadBytesMax, int peers, @Nullable Outstanding fixed) {
        for (int scale = SCALE_FULL; ; scale--) {
            MemoryBudget candidate = new MemoryBudget(budgetBytes, payloadBytesMax, peers, fixed, scale);
            if (scale == SCALE_MIN || candidate.worstCaseBytes() <= budgetBytes) {
                return candidate;
            }
        }
    }

    /** Like {@link #fit}, for a node that may lead observers and more voters than it lists. */
    public static MemoryBudget fitDynamic(
            long budgetBytes, int payloadBytesMax, int peers, @Nullable Outstanding fixed) {
        int most = Math.max(peers, PeerSettings.VOTERS_MAX);
        // Fixed request limits do not shrink, so they are taken out before the budget is divided.
        long fixedBytes =
                fixed == null ? 0 : new MemoryBudget(0, payloadBytesMax, most, fixed, SCALE_MIN).requestBytes();
        long share = fixedBytes + (budgetBytes - fixedBytes) / VOTERS_SHARE;
        int scale = fit(share, payloadBytesMax, most, fixed).scale;
        return new MemoryBudget(budgetBytes, payloadBytesMax, Math.max(peers, DYNAMIC_PEERS_MIN), fixed, scale)
                .withLongTail();
    }

    /** Lengthens the log tail at the cost of observers, but not of a possible voter. */
    private MemoryBudget withLongTail() {
        long tail = Math.min(TAIL_FLOOR_BYTES, budgetBytes / TAIL_SHARE);
        MemoryBudget longer = new MemoryBudget(budgetBytes, payloadBytesMax, peers, fixed, scale, followersKept, tail);
        int otherVoters = Math.min(followersMax(), Math.max(peers, PeerSettings.VOTERS_MAX) - 1);
        return longer.worstCaseBytes(otherVoters, 0) <= budgetBytes ? longer : this;
    }

    /**
     * Like {@link #fitDynamic}, but keeps the request limits of {@link #fit} if they fit, at the cost of observers. An
     * application that has not asked for observers may rely on those limits for its bursts.
     */
    public static MemoryBudget fitPreferred(long budgetBytes, int payloadBytesMax, int peers) {
        Outstanding requests = fit(budgetBytes, payloadBytesMax, peers, null).outstanding();
        MemoryBudget kept = fitDynamic(budgetBytes, payloadBytesMax, peers, requests);
        return kept.fits() ? kept : fitDynamic(budgetBytes, payloadBytesMax, peers, null);
    }

    /** Returns this budget at the same scale for another payload limit. */
    public MemoryBudget withPayload(int bytes) {
        return new MemoryBudget(budgetBytes, bytes, peers, fixed, scale, 0, tailBytesMin);
    }

    /**
     * Returns limits for a higher payload limit. They shrink as far as is needed to leave the observers their part. The node
     * admits as many observers as before, because the limit never falls when a rollout is undone (rule C9).
     */
    public MemoryBudget refit(int bytes) {
        long share = Math.max(worstCaseBytes(), budgetBytes / VOTERS_SHARE);
        return new MemoryBudget(
                        budgetBytes,
                        bytes,
                        peers,
                        fixed,
                        Math.min(scale, fit(share, bytes, peers, fixed).scale),
                        followersMax(),
                        0)
                .withLongTail();
    }

    /** Returns the limits for outstanding requests. They admit at least one payload of the maximum size. */
    public Outstanding outstanding() {
        if (fixed != null) {
            return fixed;
        }
        return new Outstanding(
                FULL_OUTSTANDING.requests() * Math.min(scale, SCALE_FULL_REQUESTS) / SCALE_FULL_REQUESTS,
                Math.max(payloadBytesMax, scaled(FULL_OUTSTANDING.bytes())));
    }

    /** Returns the protocol's limits. One that is smaller than a batch still lets one batch pass at a time. */
    public PeerSettings.Limits limits() {
        return limits(Math.max(followersKept, followersMax()));
    }

    private PeerSettings.Limits limits(int followersMax) {
        return new PeerSettings.Limits(
                FULL.batchBytesMax(),
                Math.max(tailBytesMin, scaled(FULL.historyCacheBytes())),
                scaled(FULL.followerWindowBytes()),
                scaled(FULL.applyWindowBytes()),
                Math.max(tailBytesMin, scaled(FULL.undurableTailBytes())),
                Math.max(tailBytesMin, scaled(FULL.uncommittedBytes())),
                Math.max(largestBatch(), scaled(FULL.forwardCreditBytes())),
                FULL.snapshotChunkBytes(),
                FULL.batchRecordsMax(),
                FULL.epochRecordsMax(),
                BATCH_OVERHEAD_BYTES,
                FULL.catchUpLogBytes() / FULL.followerWindowBytes() * full(FULL.followerWindowBytes()),
                followersMax);
    }

    /** Returns the most heap that the node's buffers take with these limits, as a leader or as a follower. */
    public long worstCaseBytes() {
        return worstCaseBytes(peers - 1, 0);
    }

    /** Returns the same for a given number of other voters and of observers. */
    public long worstCaseBytes(int followers, int observers) {
        PeerSettings.Limits limits = limits(0);
        long requests = outstandingBytes();
        // A limit is checked before a batch is added, so it is exceeded by at most one batch or one log read.
        long excess = largestBatch();
        // The apply thread releases its batches together, by which time the window may have filled again.
        long applying = 2 * (limits.applyWindowBytes() + excess);

        // The cache and the undurable and uncommitted batches are all tails of the log, so only the longest counts.
        long leaderTail = Math.max(limits.historyCacheBytes(), limits.uncommittedBytes()) + excess;
        long perFollower = limits.followerWindowBytes() + excess + limits.forwardCreditBytes();
        // A request that is larger than an observer's whole credit passes on its own.
        long perObserver = limits.observerWindowBytes() + excess + Math.max(excess, limits.observerCreditBytes());
        // The leader copies its own requests into a block and then into the batch.
        long leading = leaderTail + followers * perFollower + observers * perObserver + excess;

        long followerTail = Math.max(limits.historyCacheBytes(), full(FULL.followerWindowBytes()) + excess);
        long forwarding = Math.min(requests, full(FULL.forwardCreditBytes()));
        long following = followers == 0 ? 0 : followerTail + forwarding;

        return requestBytes() + ARRAY_FACTOR * (applying + Math.max(leading, following)) + STORAGE_BYTES;
    }

    private long outstandingBytes() {
        return Math.min(
                Math.max(outstanding().bytes(), payloadBytesMax),
                (long) outstanding().requests() * payloadBytesMax);
    }

    private long requestBytes() {
        return ARRAY_FACTOR * outstandingBytes()
                + (long) PERMIT_OVERHEAD_BYTES * outstanding().requests();
    }

    /** Returns how many other nodes a leader can serve within the budget, even if as many as possible become voters. */
    private int followersMax() {
        int votersMax = Math.max(peers, PeerSettings.VOTERS_MAX) - 1;
        int count = peers - 1;
        while (count < votersMax + PeerSettings.OBSERVERS_MAX) {
            int voters = Math.min(count + 1, votersMax);
            if (worstCaseBytes(voters, count + 1 - voters) > budgetBytes) {
                return count;
            }
            count++;
        }
        return Integer.MAX_VALUE;
    }

    public boolean fits() {
        return worstCaseBytes() <= budgetBytes;
    }

    /** Adds an error to {@code problems} if even the smallest limits exceed the budget. */
    public void check(List<String> problems) {
        if (!fits()) {
            problems.add("memoryBudget is " + budgetBytes + " bytes; it must be at least " + worstCaseBytes()
                    + " for a cluster of " + peers + ". Raise it, or lower payloadBytesMax(...)"
                    + (fixed == null ? "" : " or outstandingMax(...)"));
        }
    }

    /** Logs a warning if the buffers can outgrow the budget or the heap, and the limits if they were reduced. */
    public void report(NodeLog log, long heapBytes) {
        if (followersKept > followersMax()) {
            log.warn(
                    "the cluster's payload limit of " + payloadBytesMax
                            + " bytes is above this node's setting. If such payloads are"
                            + " written while it leads more than " + followersMax()
                            + " nodes, its buffers can exceed the memory budget."
                            + " To prevent that, set "
                            + log.nameSettings(
                                    "payloadBytesMax(" + payloadBytesMax + ") and a larger memoryBudget(...)"),
                    null);
        }
        if (!warnIfExceeded(log, heapBytes) && scale < SCALE_FULL) {
            log.info("the memory budget of " + budgetBytes / MIB + " MiB reduces the buffers. This needs no action,"
                    + " unless bursts fail with OverloadedException or distant nodes limit the throughput."
                    + " In that case, enlarge the heap or " + log.nameSettings("memoryBudget(...)"));
        }
    }

    public boolean warnIfExceeded(NodeLog log, long heapBytes) {
        long needed = worstCaseBytes();
        if (needed > Math.min(budgetBytes, heapBytes)) {
            log.warn(
                    "under load the buffers can take " + Math.floorDiv(needed + MIB - 1, MIB)
                            + " MiB, but the memory budget is " + budgetBytes / MIB + " MiB and the heap is "
                            + heapBytes / MIB + " MiB. " + log.nameSettings(REMEDY),
                    null);
            return true;
        }
        return false;
    }

    /** Returns a warning if a larger leader has added more voters than this node could lead within its budget, or null. */
    public @Nullable String checkVoters(int voters, UnaryOperator<String> settingNames) {
        long needed = worstCaseBytes(voters - 1, 0);
        return voters <= peers || needed <= budgetBytes
                ? null
                : "as the leader of " + voters + " voters, this node's buffers can take " + needed / MIB
                        + " MiB, but the memory budget is " + budgetBytes / MIB
                        + " MiB. " + settingNames.apply(REMEDY);
    }

    /** An upper bound for one batch, including its headers and overhead. */
    private long largestBatch() {
        return Math.max(payloadBytesMax, FULL.batchBytesMax()) + 1024L;
    }

    /** The full size of a limit, which holds at least two payloads of the maximum size. */
    private long full(long defaultBytes) {
        return Math.max(defaultBytes, 2L * payloadBytesMax + (64 << 10));
    }

    private long scaled(long defaultBytes) {
        return full(defaultBytes) * scale / SCALE_FULL;
    }
}
