package io.zab.runtime;

import io.zab.protocol.PeerSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Derives a node's buffer limits from its heap budget. All limits shrink by the same factor until the heap that they
 * allow in the worst case fits the budget.
 *
 * <p>Limits never exceed their full size, however large the budget. A follower relies on that: its leader chooses the
 * follower window and the forward credit, so every node reserves heap for both at full size.
 */
public final class MemoryBudget {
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

    private final long budgetBytes;
    private final int payloadBytesMax;
    private final int peers;
    private final @Nullable Outstanding fixed;
    private final int scale;

    private MemoryBudget(long budgetBytes, int payloadBytesMax, int peers, @Nullable Outstanding fixed, int scale) {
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
    PeerSettings.Limits limits() {
        return new PeerSettings.Limits(
                FULL.batchBytesMax(),
                scaled(FULL.historyCacheBytes()),
                scaled(FULL.followerWindowBytes()),
                scaled(FULL.applyWindowBytes()),
                scaled(FULL.undurableTailBytes()),
                scaled(FULL.uncommittedBytes()),
                Math.max(largestBatch(), scaled(FULL.forwardCreditBytes())),
                FULL.snapshotChunkBytes(),
                FULL.batchRecordsMax(),
                FULL.epochRecordsMax(),
                BATCH_OVERHEAD_BYTES,
                FULL.catchUpLogBytes() / FULL.followerWindowBytes() * full(FULL.followerWindowBytes()));
    }

    /** Returns the most heap that the node's buffers take with these limits, as a leader or as a follower. */
    long worstCaseBytes() {
        PeerSettings.Limits limits = limits();
        Outstanding outstanding = outstanding();
        long requests = Math.min(outstanding.bytes(), (long) outstanding.requests() * payloadBytesMax);
        // A limit is checked before a batch is added, so it is exceeded by at most one batch or one log read.
        long excess = largestBatch();
        // The apply thread releases its batches together, by which time the window may have filled again.
        long applying = 2 * (limits.applyWindowBytes() + excess);

        // The cache and the undurable and uncommitted batches are all tails of the log, so only the longest counts.
        long leaderTail = Math.max(limits.historyCacheBytes(), limits.uncommittedBytes()) + excess;
        long perFollower = limits.followerWindowBytes() + excess + limits.forwardCreditBytes();
        // The leader copies its own requests into a block and then into the batch.
        long leading = leaderTail + (peers - 1) * perFollower + excess;

        long followerTail = Math.max(limits.historyCacheBytes(), full(FULL.followerWindowBytes()) + excess);
        long forwarding = Math.min(requests, full(FULL.forwardCreditBytes()));
        long following = peers == 1 ? 0 : followerTail + forwarding;

        return ARRAY_FACTOR * (requests + applying + Math.max(leading, following))
                + (long) PERMIT_OVERHEAD_BYTES * outstanding.requests()
                + STORAGE_BYTES;
    }

    /** Adds an error to {@code problems} if even the smallest limits exceed the budget. */
    public void check(List<String> problems) {
        if (worstCaseBytes() > budgetBytes) {
            problems.add("memoryBudget is " + budgetBytes + " bytes; it must be at least " + worstCaseBytes()
                    + " for a cluster of " + peers + ". Raise it, or lower payloadBytesMax(...)"
                    + (fixed == null ? "" : " or outstandingMax(...)"));
        }
    }

    /** Logs a warning if the buffers can outgrow the budget or the heap, and the limits if they were reduced. */
    void report(NodeLog log, long heapBytes) {
        long needed = worstCaseBytes();
        if (needed > Math.min(budgetBytes, heapBytes)) {
            log.warn(
                    "under load the buffers can take " + Math.floorDiv(needed + MIB - 1, MIB)
                            + " MiB, but the memory budget is " + budgetBytes / MIB + " MiB and the heap is "
                            + heapBytes / MIB + " MiB. Increase the heap (-Xmx) or correct memoryBudget(...)",
                    null);
        } else if (scale < SCALE_FULL) {
            log.info("the memory budget of " + budgetBytes / MIB + " MiB reduces the buffers to "
                    + 100 * scale / SCALE_FULL + "% of their full size");
        }
    }

    /** Returns a warning if a leader's buffers can outgrow the heap with this many observers, or null. */
    @Nullable
    String checkObservers(int observers, long heapBytes) {
        PeerSettings.Limits limits = limits();
        long each = ARRAY_FACTOR * (limits.observerWindowBytes() + limits.observerCreditBytes() + 2 * largestBatch());
        long needed = worstCaseBytes() + observers * each;
        return needed <= heapBytes
                ? null
                : "if all " + observers + " observers are slow and busy at once, this leader's buffers can take "
                        + needed / MIB + " MiB, but the heap is " + heapBytes / MIB
                        + " MiB. Increase the heap (-Xmx) of the voters, or lower their memoryBudget(...)";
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
