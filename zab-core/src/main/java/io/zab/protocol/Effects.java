package io.zab.protocol;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Message;
import io.zab.message.ReadOp;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import org.jspecify.annotations.Nullable;

/**
 * The outputs of a {@code Peer}: everything it asks its driver to do.
 *
 * <p>The peer calls these methods in order, on the thread that delivers its inputs. Implementations must not call back
 * into the peer; they deliver results later, as inputs.
 */
public interface Effects {
    /** Sends a message over the current link to {@code to}. It has already passed the durable gate if it needs to. */
    void send(PeerId to, long link, Message message);

    /** Closes the link. */
    void disconnect(PeerId peer, long link, String reason);

    /**
     * Performs a log operation, in order. Operations are numbered from 1. Call {@code Peer.stored} once all operations
     * up to {@code number} are durable.
     */
    void store(long number, StoreOp op);

    /** Performs a read that sees all earlier log operations. Deliver the result with {@code Peer.read}. */
    void read(long id, ReadOp op);

    /**
     * Applies the next committed batch. Report progress with {@code Peer.applied}. The peer limits the number of
     * unapplied bytes.
     */
    void apply(Batch batch);

    /**
     * Replaces the application's state with the durably installed snapshot that has this header. Later batches continue
     * from the snapshot. Report completion with {@code Peer.restored}.
     */
    void restore(SnapshotHeader header);

    /**
     * Reports that a request was assigned a sequence number. Its record is identified by this peer's id,
     * {@code incarnation} and {@code sequence}.
     */
    void numbered(WriteRequest request, Zxid incarnation, long sequence);

    /** Completes a request that this peer has not applied. Does nothing if applying it has already completed it. */
    void settle(WriteRequest request, Outcome outcome);

    /**
     * Completes a {@code Peer.transfer}. If {@code reason} is null, the target is now the leader. Otherwise the
     * transfer failed and {@code reason} is the reason, worded as a clause.
     */
    void transferred(TransferRequest transfer, @Nullable String reason);

    /** Completes a {@code Peer.change}. A driver that requests changes must override this. */
    default void changed(ChangeRequest request, ChangeOutcome outcome) {}

    /**
     * Allows a read to run between two transactions once the application has applied {@code point}. Call
     * {@code Peer.barriersDone} afterwards, even if the read was skipped because it was no longer needed.
     */
    void barrierReached(ReadRequest barrier, Zxid point);

    /** Fails a read. Does nothing if the read has already run. */
    void barrierFailed(ReadRequest barrier, Outcome.Cause cause, ReadRequest.Phase phase);

    /** Returns a phrase with the builder's methods as the user sets them. */
    default String nameSettings(String phrase) {
        return phrase;
    }

    /** Reports a role change. */
    void roleChanged(Role from, Role to, Reason reason, @Nullable PeerId leader, long epoch, Zxid last, String detail);

    /** Reports a failover step. */
    void step(FailoverStep.Kind kind, @Nullable PeerId peer, long epoch, Zxid zxid, String detail);

    /** Reports a dropped message. */
    void dropped(PeerId from, Message message, Dropped reason);

    /** Reports that a notable branch was taken. Used for simulator coverage and ignored in production. */
    void mark(Mark mark);
}
