package io.zab.protocol.leader;

import io.zab.protocol.Mark;

/**
 * Decides whether the leader's own requests wait for others, so that they share an fsync. Callers that write again after
 * each commit otherwise split into groups that queue behind each other's fsyncs.
 *
 * <p>Requests wait for the batch in flight, and then at most half a commit for the callers that it has answered. That
 * pays only for a moderate number of such callers and quick commits. Any other load pauses the waiting.
 */
final class GroupCommit {
    static final int REQUESTS_MIN = 4;

    /** More requests fill their batches without waiting. */
    static final int REQUESTS_MAX = 128;

    /** Larger batches take longer to write than to sync, so it is better to overlap them. */
    static final long BYTES_MAX = 128 << 10;

    /** Slower commits come from a long network path, where overlapping batches are better. */
    static final long COMMIT_NANOS_MAX = 5_000_000;

    static final long PAUSE_NANOS = 200_000_000;

    /** The pause doubles up to this length while the callers keep staying away, as with random arrivals. */
    private static final long PAUSE_NANOS_MAX = 4 * PAUSE_NANOS;

    /** A wait in vain adds two to the score, and a successful one takes one away. This score starts a pause. */
    private static final int SCORE_MAX = 12;

    /** The latest commit has this share in the mean. */
    private static final int SMOOTHING = 8;

    /** The records that are proposed and not committed. */
    private int inFlight;

    /** When the oldest of them was proposed, or the last commit if that is later. */
    private long since;

    private long meanCommitNanos;

    /** The requests that the last commit answered, and those that were unanswered then. */
    private int expected;

    private int score;
    private long backOffNanos = PAUSE_NANOS;
    private boolean paused;
    private long pausedUntil;

    /** {@code uncommittedBytes} includes the new batch. */
    void onProposed(long now, int records, long uncommittedBytes) {
        if (uncommittedBytes > BYTES_MAX) {
            pause(now, PAUSE_NANOS);
        }
        since = inFlight == 0 ? now : since;
        inFlight += records;
    }

    void onCommitted(long now, int records, int waiting) {
        // One stall must not look like a slow network.
        meanCommitNanos += (Math.min(now - since, 2 * COMMIT_NANOS_MAX) - meanCommitNanos) / SMOOTHING;
        expected = inFlight + waiting;
        inFlight -= records;
        since = now;
        if (expected > REQUESTS_MAX || meanCommitNanos > COMMIT_NANOS_MAX) {
            pause(now, PAUSE_NANOS);
        }
    }

    /** Returns how many requests may join the {@code waiting} ones without ending their wait. */
    int vacancies(int waiting) {
        return (inFlight > 0 ? REQUESTS_MAX : expected - 1) - waiting;
    }

    Mark waitMark() {
        return inFlight > 0 ? Mark.GROUP_AWAITS_COMMIT : Mark.GROUP_AWAITS_CALLERS;
    }

    /** Returns how much longer the {@code waiting} requests may wait, or 0 if the leader must propose them now. */
    long delayNanos(long now, int waiting) {
        paused &= now - pausedUntil < 0;
        if (paused || expected < REQUESTS_MIN || waiting == 0 || waiting > REQUESTS_MAX) {
            return 0;
        }
        if (inFlight > 0) {
            return Math.max(0, since + COMMIT_NANOS_MAX - now);
        }
        long left = since + meanCommitNanos / 2 - now;
        if (waiting < expected && left > 0) {
            return left;
        }
        score = waiting >= expected - expected / 8 ? Math.max(0, score - 1) : score + 2;
        if (score >= SCORE_MAX) {
            score = SCORE_MAX / 2;
            pause(now, backOffNanos);
            backOffNanos = Math.min(2 * backOffNanos, PAUSE_NANOS_MAX);
        } else if (score == 0) {
            backOffNanos = PAUSE_NANOS;
        }
        return 0;
    }

    private void pause(long now, long nanos) {
        if (!paused || now + nanos - pausedUntil > 0) {
            pausedUntil = now + nanos;
        }
        paused = true;
    }
}
