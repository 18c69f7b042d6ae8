package io.zab.runtime.request;

import io.zab.DeadlinePassedException;
import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.OverloadedException;
import io.zab.PayloadTooLargeException;
import io.zab.PeerId;
import io.zab.ResultLostException;
import io.zab.StorageLowException;
import io.zab.ZabException;
import io.zab.protocol.Outcome;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.ReadRequest;
import io.zab.runtime.status.StatusBoard;
import io.zab.runtime.support.Nanos;
import io.zab.runtime.support.OutstandingRequests;
import java.time.Duration;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Creates the exceptions that fail futures. Each says what happened, how far the request got, and what to do. */
public final class RequestExceptions {
    public static final String NOT_APPLIED = "Not applied: ";
    public static final String NOT_READ = "Not read: ";

    private final StatusBoard board;
    private final OutstandingRequests permits;
    private final IntSupplier payloadBytesMax;
    private final String limits;

    public RequestExceptions(StatusBoard board, OutstandingRequests permits, IntSupplier payloadBytesMax) {
        this.board = board;
        this.permits = permits;
        this.payloadBytesMax = payloadBytesMax;
        this.limits = board.nameSettings("outstandingMax(...) or memoryBudget(...)");
    }

    public ZabException tooLarge(int bytes) {
        return tooLarge("has " + bytes + " bytes, but the limit is " + payloadBytesMax.getAsInt() + " bytes");
    }

    public ZabException tooLargeToEncode() {
        return tooLarge("exceeds the limit of " + payloadBytesMax.getAsInt() + " bytes");
    }

    private ZabException tooLarge(String how) {
        return new PayloadTooLargeException(
                "Not applied: the payload " + how + ". Split it, or restart the voters one by one" + " with a higher "
                        + board.nameSettings("payloadBytesMax(...)") + ". A lower setting of this node also applies");
    }

    /**
     * Creates the exception for a request over the limit.
     *
     * @param prefix {@link #NOT_APPLIED} or {@link #NOT_READ}
     * @param local whether it is a local read, which has a separate limit
     */
    public ZabException overloaded(String prefix, boolean local, String how) {
        return local
                ? overloaded(prefix, permits.localReads() + " local reads of " + nodeLabel(), how)
                : overloaded(
                        prefix,
                        permits.requests() + " requests and reads with " + permits.bytes() + " bytes of " + nodeLabel(),
                        " requests or " + permits.bytesMax() + " bytes" + how);
    }

    /** @param taken the number and the kind of the outstanding operations */
    public ZabException overloaded(String prefix, String taken, String how) {
        return new OverloadedException(prefix + taken + " are outstanding, and the limit is " + permits.requestsMax()
                + how + ". Phase: not accepted. Retry when some have completed, or raise " + limits);
    }

    public ZabException storageLow(long usableBytes, long reserveBytes, long enoughAgainBytes) {
        return new StorageLowException("Not applied: the disk of " + nodeLabel() + " has only " + usableBytes
                + " bytes free, below the reserve of " + reserveBytes
                + " bytes. Phase: not accepted. Retry on another node, or on this one once it has "
                + enoughAgainBytes + " bytes free");
    }

    public ZabException filesLost(String loss) {
        return new StorageLowException(NOT_APPLIED + "on " + nodeLabel() + ", " + loss
                + ". Phase: not accepted. Retrying on another node is safe");
    }

    public ZabException closed(String prefix, @Nullable String stoppedBy) {
        return new NodeClosedException(prefix + board.nodeLabel()
                + (stoppedBy == null ? " is closed" : " has stopped: " + stoppedBy)
                + ". Phase: not accepted. Retrying on another node is safe");
    }

    public ZabException deadlineBeforeStart(String prefix, Duration deadline) {
        return new DeadlinePassedException(prefix + "the deadline of " + Nanos.millis(deadline)
                + " ms had passed before the request was accepted. Phase: not accepted. Retrying is safe");
    }

    /**
     * Creates the exception for a failed leadership transfer.
     *
     * @param reason the reason, as a clause
     */
    public ZabException transferFailed(@Nullable PeerId target, String reason) {
        return new ZabException("The request to transfer the leadership of " + board.clusterLabel() + " to "
                + (target == null ? "another peer" : "peer " + target) + " failed: " + reason);
    }

    /**
     * Creates the exception for a proposal that the protocol settled.
     *
     * @param sequence its sequence number, or 0 if it was never sent to a leader
     * @param then the peer's status at that moment
     */
    public ZabException proposalFailed(
            Outcome outcome, Duration deadline, long sequence, PeerStatus then, @Nullable String stoppedBy) {
        return switch (outcome) {
            case Outcome.NotApplied(Outcome.Cause cause) -> notApplied(cause, deadline, then, stoppedBy);
            case Outcome.Unknown unknown -> {
                String what = unknown.cause() == Outcome.Cause.DEADLINE
                        ? "the deadline of " + Nanos.millis(deadline) + " ms passed"
                        : describeEnd(stoppedBy);
                yield new OutcomeUnknownException("Outcome unknown: " + what
                        + " after the request was sent to a leader. Phase: sent as request " + sequence + " of "
                        + position(then)
                        + ", not yet applied here. The request may still be applied, at most once. Retry only if"
                        + " it is idempotent; otherwise wait until a later proposal from this node is applied,"
                        + " then check the state");
            }
            case Outcome.ResultLost _ ->
                new ResultLostException(
                        "Result lost: the command ran exactly once, and the state machine may have rejected it. "
                                + position(then)
                                + " caught up from a snapshot that includes request " + sequence
                                + ". Phase: applied. Do not retry before you have read its effect from the state");
        };
    }

    private ZabException notApplied(
            Outcome.Cause cause, Duration deadline, PeerStatus then, @Nullable String stoppedBy) {
        if (cause == Outcome.Cause.FILES_LOST) {
            return new StorageLowException(NOT_APPLIED + StatusBoard.NO_INTACT_QUORUM + ". Phase: not accepted");
        }
        if (cause == Outcome.Cause.TOO_LARGE) {
            return tooLarge("exceeds the limit of the cluster that " + nodeLabel() + " has just joined");
        }
        if (cause == Outcome.Cause.DEADLINE) {
            return new DeadlinePassedException("Not applied: the deadline of " + Nanos.millis(deadline)
                    + " ms passed before a leader accepted the request. Phase: queued at " + position(then)
                    + ". Retrying is safe");
        }
        return new NodeClosedException("Not applied: " + describeEnd(stoppedBy)
                + " before a leader accepted the request. Phase: queued at " + position(then)
                + ". Retrying on another node is safe");
    }

    /**
     * Creates the exception for a read that did not run.
     *
     * @param then the peer's status at that moment
     */
    public ZabException readFailed(
            Outcome.Cause cause,
            ReadRequest.Phase phase,
            Duration deadline,
            PeerStatus then,
            @Nullable String stoppedBy) {
        String how = switch (phase) {
            case WAITING -> "before a leader was asked. Phase: queued at ";
            case ASKED -> "before the leader confirmed that it still leads. Phase: asked by ";
            case WAITING_FOR_APPLY ->
                "before the state machine reached the required zxid. Phase: waiting for the state machine of ";
            case CATCHING_UP -> "before the node had caught up after its start. Phase: queued at ";
        };
        return cause == Outcome.Cause.DEADLINE
                ? new DeadlinePassedException(NOT_READ + "the deadline of " + Nanos.millis(deadline) + " ms passed "
                        + how + position(then) + ". Retrying is safe")
                : new NodeClosedException(NOT_READ + describeEnd(stoppedBy) + " " + how + position(then)
                        + ". Retrying on another node is safe");
    }

    /** Describes how the node ended, as a clause. {@code stoppedBy} is null if it was closed. */
    public static String describeEnd(@Nullable String stoppedBy) {
        return stoppedBy == null ? "the node was closed" : "the node has stopped (" + stoppedBy + ")";
    }

    private String position(PeerStatus then) {
        return nodeLabel() + " (" + then.role() + (then.epoch() == 0 ? "" : ", epoch " + then.epoch())
                + (then.leader() == null ? "" : ", leader " + then.leader())
                + (then.notReadyReason() == null ? "" : ", " + then.notReadyReason()) + ")";
    }

    /** The node's name for use in mid-sentence. */
    private String nodeLabel() {
        return board.nodeLabel().replaceFirst("^P", "p");
    }

    /** Returns the rejection of a node whose state must not be used, or null if it may be. */
    public @Nullable ZabException suspended(String prefix) {
        String reason = board.suspendedReason();
        return reason == null ? null : new NotAppliedException(prefix + reason + ". Use another node");
    }
}
