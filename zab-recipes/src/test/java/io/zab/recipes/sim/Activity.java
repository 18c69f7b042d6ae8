package io.zab.recipes.sim;

/** What the runs exercised. A campaign in which one of these never occurs has not tested what it claims to. */
enum Activity {
    GRANTS,
    LOST_HOLDS,
    /** Records after which a lock waited for the marker of an ended hold. */
    LINGERING_HOLDS,
    REFUTATIONS,
    /** Renewals that completed before a linearizable read could have. */
    OVERTAKING_RENEWALS,
    LAPSES,
    EXPIRIES,
    FAST_RELEASES,
    CHECKED_TIMERS,
    /** Delays that ran across a rolling restart, and whose lateness was checked. */
    ROLLING_RESTARTS,
    STALE_TICKS,
    /** Snapshots that a process restored at its start. */
    RESTORES,
    /** Snapshots that replaced the state of a running process. */
    CATCH_UPS,
    LOST_RESULTS,
    UNKNOWN_OUTCOMES,
    ACKS,
    STALE_ACKS,
    REDELIVERIES,
    DEAD_LETTERS,
    PURGED_MESSAGES,
    TAKES_AHEAD,
    /** Records that took several messages. */
    BATCHES_OF_TAKES,
    BATCHES_OF_ACKS,
    /** Messages that a consumer had taken ahead when it was killed or cut off. */
    CRASHES_AHEAD,
    WATCH_RESETS,
    WATCH_EVENTS,
    EPHEMERAL_DELETIONS,
    ITEM_STARTS,
    ITEM_MOVES,
    ITEM_FAILOVERS,
    JOB_RUNS,
    INTERRUPTED_JOB_RUNS,
    GIVEN_BACK_JOB_RUNS,
    HUNG_JOB_RUNS,
    RELEASED_JOB_RUNS,
    WALL_CLOCK_JUMPS,
    COUNTER_HISTORIES,
    MEMORY_REFUSALS,
    LATCH_PASSES,
    BARRIER_TRIPS,
    /** Clients that attached again under their id. Only runs with clients have them. */
    CLIENT_MOVES,
    /** Runs that ended with a held lock and an idle log. */
    IDLE_PERIODS
}
