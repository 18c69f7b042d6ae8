package io.zab.protocol.state;

/**
 * Decides when a read index request, or a leader's heartbeat round, may start while earlier ones are in flight. It affects only
 * latency and the number of messages, and no read's safety.
 *
 * <p>On a fast link the next one waits for the reply, because sharing it saves more time than the wait costs. On a slower link that
 * wait would add a round trip to each read, so several start per round trip. They are spaced evenly, because a fixed number of
 * free slots would go to the first few reads of a burst.
 */
public final class ReadPace {
    /** From this round trip on, a wait for the reply costs more than further messages do. */
    static final long SLOW_NANOS = 750_000;

    static final int STARTS_PER_ROUND_TRIP = 8;

    /** Beyond it the replies have stalled, and further starts would only pile up. */
    static final int OVERLAP_MAX = 2 * STARTS_PER_ROUND_TRIP;

    private static final long GAP_NANOS_MIN = 200_000;
    private static final long RISE_NANOS = 50_000;

    private final PeerContext context;

    /** It falls at once and rises in steps, so that a pause or a busy CPU does not pass for a slow link. */
    private long roundTripNanos;

    private long startedAt;

    public ReadPace(PeerContext context) {
        this.context = context;
    }

    public void onStart() {
        startedAt = context.protocolNanos();
    }

    /** Takes the reply to what started at this protocol time. */
    public void onReply(long began) {
        roundTripNanos = Math.min(context.protocolNanos() - began, roundTripNanos + roundTripNanos / 4 + RISE_NANOS);
    }

    /** Returns whether the next start follows a short gap instead of a reply. */
    boolean overlaps(int inFlight) {
        return roundTripNanos >= SLOW_NANOS && inFlight < OVERLAP_MAX;
    }

    /**
     * Returns whether waiting reads may start now. If a short gap delays them, it asks for a round at its end. No gap exceeds a
     * heartbeat interval, because a lease renewal cannot afford two slow requests in a row.
     */
    public boolean mayStart(int inFlight) {
        if (inFlight == 0) {
            return true;
        }
        long heartbeat = context.settings.timings().heartbeat().toNanos();
        long passed = context.protocolNanos() - startedAt;
        if (passed >= heartbeat || !overlaps(inFlight)) {
            return passed >= heartbeat;
        }
        long left = Math.max(GAP_NANOS_MIN, roundTripNanos / STARTS_PER_ROUND_TRIP) - passed;
        if (left > 0) {
            context.requestRoundIn(left);
        }
        return left <= 0;
    }
}
