package io.zab.testkit.internal.sim;

import io.zab.message.Message;
import io.zab.message.StoreOp;
import io.zab.protocol.PeerSettings;

/**
 * Computes the size limits for the queues of a process and its links. This restates the protocol's flow-control windows
 * independently.
 */
final class QueueLimits {
    /** An upper bound on batch and record headers, which the batch size limit does not include. */
    private static final int HEADERS_BYTES = 128;

    private static final int HEARTBEATS = 32;

    private final PeerSettings.Limits limits;
    private final long batch;
    private final long chunks;

    /** @param payloadBytesMax the largest payload; a batch may exceed its size limit to hold one such request */
    QueueLimits(PeerSettings.Limits limits, long payloadBytesMax) {
        this.limits = limits;
        this.batch = Math.max(limits.batchBytesMax(), payloadBytesMax) + HEADERS_BYTES;
        this.chunks = 17L * limits.snapshotChunkBytes();
    }

    /** Configuration and seal records bypass the window. Rule S29 allows only one pending configuration. */
    static long bytes(StoreOp op) {
        if (op instanceof StoreOp.Append append) {
            return switch (append.batch().kind()) {
                case CONFIGURATION, SEAL -> 0;
                default -> append.batch().lengthBytes();
            };
        }
        return op instanceof StoreOp.ReceiveChunk chunk ? chunk.bytes().remaining() : 0;
    }

    static long bytes(Message message) {
        if (message instanceof Message.Records records) {
            return records.batch() == null ? 0 : records.batch().lengthBytes();
        }
        if (message instanceof Message.Forward forward) {
            return forward.requests().lengthBytes();
        }
        return message instanceof Message.SnapshotChunk chunk ? chunk.bytes().remaining() : 0;
    }

    /**
     * Returns the limit on heartbeats in flight in one direction: those that read rounds may send to a silent follower,
     * plus the periodic ones from a clock at up to double speed.
     *
     * @param usual the number of heartbeat intervals since the oldest one was sent
     */
    static long heartbeats(long usual) {
        return HEARTBEATS + 2 * usual + 8;
    }

    /** The limit for the apply queue: one window, the batch that exceeds it, and one log read. */
    long apply() {
        return limits.applyWindowBytes() + 2 * batch;
    }

    /** The limit for the log queue: a leader's unsynced tail, or the records and snapshot chunks sent to a follower. */
    long log() {
        return Math.max(limits.undurableTailBytes() + batch, sent());
    }

    /** The limit for one direction of a link: history sent as a leader plus requests forwarded as a follower. */
    long link() {
        return sent() + limits.forwardCreditBytes() + batch;
    }

    private long sent() {
        // A leader with bounded memory lends a follower two batches for each voter that does not exist.
        long lent = limits.followersMax() == Integer.MAX_VALUE ? 0 : 2 * batch * (PeerSettings.VOTERS_MAX - 2);
        return limits.followerWindowBytes() + lent + 2 * batch + chunks;
    }
}
