package io.zab.testkit.record.sim;

/** What the runs count, to show that they reach what they check. */
enum Activity {
    WINS,
    CHAINED_WINS,
    STALE_COMMANDS,
    BLOCKED_COMMANDS,
    ORPHANED_COMMANDS,
    EXPIRED_TURNS,
    RENEWED_TURNS,
    WINS_WITH_RANGES,
    RANGE_DELETIONS,
    BARRIER_ANSWERS,
    EXCEPTIONS,
    TOO_LARGE_UPDATES,
    PARKED_UPDATES,
    CANCELLATIONS,
    NOT_APPLIED_UPDATES,
    UNKNOWN_OUTCOMES,
    LOST_RESULTS,
    CONTESTS
}
