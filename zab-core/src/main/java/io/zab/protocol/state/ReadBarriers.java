package io.zab.protocol.state;

import io.zab.Zxid;
import io.zab.protocol.Mark;
import io.zab.protocol.Outcome;
import io.zab.protocol.ReadRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/**
 * Tracks the application's reads until they are done.
 *
 * <pre>
 *   waiting ── ReadIndex sent ──▶ asked ── leader replies ──▶ indexed ── application runs it ──▶ done
 *      ▲                            │
 *      └─────── session ends ───────┘
 * </pre>
 *
 * <p>Reads that arrive while a read index request is in flight share the next one, so thousands of reads cost only a few
 * round trips. {@link ReadPace} decides when that one starts.
 *
 * <p>Invariant (S27): a read gets its index only from a reply to a request that started after the read began. Ids rise,
 * so that is the read's own request or one with a higher id.
 *
 * <p>A request belongs to one session, and replies from a former leader are ignored. A read
 * index that was already received stays valid: it is committed and was confirmed after the read began.
 *
 * <p>Invariant (S28): a local read runs only after this process has been ready. Its registration record is then applied,
 * and follows every record that an earlier process of this peer applied.
 */
public final class ReadBarriers {
    private record Asked(long id, long startedAt, List<ReadRequest> barriers) {}

    private static final long DEADLINE_CHECK_NANOS = 20_000_000;

    private final PeerContext context;
    private final ReadPace pace;
    private List<ReadRequest> waiting = new ArrayList<>();
    /** The read index requests in flight, by rising id. None is empty, so the node's permits bound them. */
    private final ArrayDeque<Asked> asked = new ArrayDeque<>();

    private final LinkedHashSet<ReadRequest> indexed = new LinkedHashSet<>();

    /** The local reads that arrived before this process was first ready, with the zxid that each needs. */
    private final Map<ReadRequest, Zxid> early = new LinkedHashMap<>();

    private boolean caughtUp;

    /** Request ids are never reused, even across sessions. */
    private long lastId;

    /** Whether a waiting read was already sent to a leader that did not reply. */
    private boolean resending;

    private long deadlinesCheckedAt = Long.MIN_VALUE;
    private boolean closed;

    ReadBarriers(PeerContext context) {
        this.context = context;
        this.pace = new ReadPace(context);
    }

    /** Adds a linearizable read. */
    public void add(ReadRequest barrier) {
        if (closed) {
            fail(barrier, Outcome.Cause.CLOSED, ReadRequest.Phase.WAITING);
        } else {
            waiting.add(barrier);
        }
    }

    /** Adds a read that only needs {@code point} to be applied, and so needs no leader. */
    public void add(ReadRequest barrier, Zxid point) {
        if (closed) {
            fail(barrier, Outcome.Cause.CLOSED, ReadRequest.Phase.WAITING);
        } else if (caughtUp) {
            assignReadIndex(barrier, point);
        } else {
            early.put(barrier, point);
        }
    }

    /** Lets local reads run from now on, also while the peer has no leader. */
    void onReady() {
        if (!caughtUp) {
            caughtUp = true;
            early.forEach(this::assignReadIndex);
            early.clear();
        }
    }

    /** Returns whether a new read needs no round of its own. Where requests overlap, the first waiting read must set the timer. */
    public boolean delaysNewReads() {
        return !asked.isEmpty() && !(waiting.isEmpty() && pace.overlaps(asked.size()));
    }

    public int unanswered() {
        int count = waiting.size() + early.size() + indexed.size();
        for (Asked request : asked) {
            count += request.barriers.size();
        }
        return count;
    }

    // ---- the leader, which may be this peer itself

    /**
     * Starts one read index request for all waiting reads and returns its id, which the caller must pass to an
     * established leader. Returns 0 if no read is waiting or a recent request is in flight.
     */
    public long startRequest() {
        if (waiting.isEmpty() || !pace.mayStart(asked.size())) {
            return 0;
        }
        if (waiting.size() > 1) {
            context.effects.mark(Mark.READS_SHARED_A_REQUEST);
        }
        if (resending) {
            context.effects.mark(Mark.READ_ASKED_AGAIN);
            resending = false;
        }
        pace.onStart();
        asked.add(new Asked(++lastId, context.protocolNanos(), waiting));
        waiting = new ArrayList<>();
        return lastId;
    }

    /** Handles the leader's reply to all requests up to {@code id}. */
    public void onAnswered(long id, Zxid point) {
        while (!asked.isEmpty() && asked.getFirst().id <= id) {
            pace.onReply(asked.getFirst().startedAt);
            asked.removeFirst().barriers.forEach(barrier -> assignReadIndex(barrier, point));
        }
    }

    /** Requeues the unanswered reads for the next leader. */
    public void closeSession() {
        while (!asked.isEmpty()) {
            Asked question = asked.removeLast();
            resending = true;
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
    public void onDone(Collection<? extends ReadRequest> barriers) {
        barriers.forEach(indexed::remove);
    }

    // ---- deadlines and shutdown

    public boolean isEmpty() {
        return waiting.isEmpty() && asked.isEmpty() && early.isEmpty() && indexed.isEmpty();
    }

    public void expireDeadlines() {
        if (deadlinesCheckedAt != Long.MIN_VALUE && context.realNanos() - deadlinesCheckedAt < DEADLINE_CHECK_NANOS) {
            return;
        }
        deadlinesCheckedAt = context.realNanos();
        waiting.removeIf(barrier -> failIfExpired(barrier, ReadRequest.Phase.WAITING));
        asked.forEach(request -> request.barriers.removeIf(barrier -> failIfExpired(barrier, ReadRequest.Phase.ASKED)));
        // A request whose reads have all expired must not block the next one.
        asked.removeIf(request -> request.barriers.isEmpty());
        early.keySet().removeIf(barrier -> failIfExpired(barrier, ReadRequest.Phase.CATCHING_UP));
        indexed.removeIf(barrier -> failIfExpired(barrier, ReadRequest.Phase.WAITING_FOR_APPLY));
    }

    private boolean failIfExpired(ReadRequest barrier, ReadRequest.Phase phase) {
        boolean late = context.realNanos() - barrier.deadlineNanos() >= 0;
        if (late) {
            context.effects.mark(
                    switch (phase) {
                        case WAITING, CATCHING_UP -> Mark.READ_EXPIRED_UNASKED;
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
        for (Asked request : asked) {
            request.barriers.forEach(barrier -> fail(barrier, Outcome.Cause.CLOSED, ReadRequest.Phase.ASKED));
        }
        asked.clear();
        early.keySet().forEach(barrier -> fail(barrier, Outcome.Cause.CLOSED, ReadRequest.Phase.CATCHING_UP));
        early.clear();
        indexed.forEach(barrier -> fail(barrier, Outcome.Cause.CLOSED, ReadRequest.Phase.WAITING_FOR_APPLY));
        indexed.clear();
    }
}
