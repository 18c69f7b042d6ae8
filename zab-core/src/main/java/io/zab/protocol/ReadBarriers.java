package io.zab.protocol;

import io.zab.Zxid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the application's reads until they are done.
 *
 * <pre>
 *   waiting ── ReadIndex sent ──▶ asked ── leader replies ──▶ indexed ── application runs it ──▶ done
 *      ▲                            │
 *      └─────── session ends ───────┘
 * </pre>
 *
 * <p>At most one read index request is in flight. Reads that arrive meanwhile share the next one, so thousands of reads
 * cost only a few round trips. A request belongs to one session, and replies from a former leader are ignored. A read
 * index that was already received stays valid: it is committed and was confirmed after the read began.
 */
final class ReadBarriers {
    private record Asked(long id, List<ReadRequest> barriers) {}

    private static final long DEADLINE_CHECK_NANOS = 20_000_000;

    private final PeerContext context;
    private List<ReadRequest> waiting = new ArrayList<>();
    /** The read index request in flight, or null. */
    private @Nullable Asked asked;

    private final LinkedHashSet<ReadRequest> indexed = new LinkedHashSet<>();
    /** Request ids are never reused, even across sessions. */
    private long lastId;

    /** Whether a waiting read was already sent to a leader that did not reply. */
    private boolean resending;

    private long deadlinesCheckedAt = Long.MIN_VALUE;
    private boolean closed;

    ReadBarriers(PeerContext context) {
        this.context = context;
    }

    /** Adds a linearizable read. */
    void add(ReadRequest barrier) {
        if (closed) {
            fail(barrier, Outcome.Cause.CLOSED, ReadRequest.Phase.WAITING);
        } else {
            waiting.add(barrier);
        }
    }

    /** Adds a read that only needs {@code point} to be applied, and so needs no leader. */
    void add(ReadRequest barrier, Zxid point) {
        if (closed) {
            fail(barrier, Outcome.Cause.CLOSED, ReadRequest.Phase.WAITING);
        } else {
            assignReadIndex(barrier, point);
        }
    }

    int unanswered() {
        return waiting.size() + (asked == null ? 0 : asked.barriers.size()) + indexed.size();
    }

    // ---- the leader, which may be this peer itself

    /**
     * Starts one read index request for all waiting reads and returns its id, which the caller must pass to an
     * established leader. Returns 0 if no read is waiting or a request is in flight.
     */
    long startRequest() {
        if (waiting.isEmpty() || asked != null) {
            return 0;
        }
        if (waiting.size() > 1) {
            context.effects.mark(Mark.READS_SHARED_A_REQUEST);
        }
        if (resending) {
            context.effects.mark(Mark.READ_ASKED_AGAIN);
            resending = false;
        }
        asked = new Asked(++lastId, waiting);
        waiting = new ArrayList<>();
        return lastId;
    }

    /** Handles the leader's reply to all requests up to {@code id}. */
    void onAnswered(long id, Zxid point) {
        Asked question = asked;
        if (question != null && question.id <= id) {
            asked = null;
            question.barriers.forEach(barrier -> assignReadIndex(barrier, point));
        }
    }

    /** Requeues the unanswered reads for the next leader. */
    void closeSession() {
        Asked question = asked;
        if (question != null) {
            resending = true;
            asked = null;
            question.barriers.addAll(waiting);
            waiting = question.barriers;
        }
    }

    // ---- the application

    private void assignReadIndex(ReadRequest barrier, Zxid point) {
        indexed.add(barrier);
        context.effects.barrierReached(barrier, point);
    }

    /** Forgets reads that the application has run, or skipped because they had failed. */
    void onDone(Collection<? extends ReadRequest> barriers) {
        barriers.forEach(indexed::remove);
    }

    // ---- deadlines and shutdown

    boolean isEmpty() {
        return waiting.isEmpty() && asked == null && indexed.isEmpty();
    }

    void expireDeadlines() {
        if (deadlinesCheckedAt != Long.MIN_VALUE && context.realNanos - deadlinesCheckedAt < DEADLINE_CHECK_NANOS) {
            return;
        }
        deadlinesCheckedAt = context.realNanos;
        waiting.removeIf(barrier -> failIfExpired(barrier, ReadRequest.Phase.WAITING));
        if (asked != null) {
            asked.barriers.removeIf(barrier -> failIfExpired(barrier, ReadRequest.Phase.ASKED));
            // A request whose reads have all expired must not block the next one.
            asked = asked.barriers.isEmpty() ? null : asked;
        }
        indexed.removeIf(barrier -> failIfExpired(barrier, ReadRequest.Phase.WAITING_FOR_APPLY));
    }

    private boolean failIfExpired(ReadRequest barrier, ReadRequest.Phase phase) {
        boolean late = context.realNanos - barrier.deadlineNanos() >= 0;
        if (late) {
            context.effects.mark(
                    switch (phase) {
                        case WAITING -> Mark.READ_EXPIRED_UNASKED;
                        case ASKED -> Mark.READ_EXPIRED_UNANSWERED;
                        case WAITING_FOR_APPLY -> Mark.READ_EXPIRED_UNAPPLIED;
                    });
            fail(barrier, Outcome.Cause.DEADLINE, phase);
        }
        return late;
    }

    private void fail(ReadRequest barrier, Outcome.Cause cause, ReadRequest.Phase phase) {
        context.effects.barrierFailed(barrier, cause, phase);
    }

    /** Fails all remaining reads. */
    void close() {
        closed = true;
        waiting.forEach(barrier -> fail(barrier, Outcome.Cause.CLOSED, ReadRequest.Phase.WAITING));
        waiting.clear();
        if (asked != null) {
            asked.barriers.forEach(barrier -> fail(barrier, Outcome.Cause.CLOSED, ReadRequest.Phase.ASKED));
            asked = null;
        }
        indexed.forEach(barrier -> fail(barrier, Outcome.Cause.CLOSED, ReadRequest.Phase.WAITING_FOR_APPLY));
        indexed.clear();
    }
}
