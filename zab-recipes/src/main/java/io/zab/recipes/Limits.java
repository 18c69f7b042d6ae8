package io.zab.recipes;

import java.time.Duration;

/** The limits of the recipes. They are part of the replicated state machine, so they are the same on every node. */
public final class Limits {
    /** The longest name, key, item or participant, in UTF-8 bytes. */
    public static final int NAME_BYTES = 512;

    /** The largest message or configuration value, in bytes. */
    public static final int VALUE_BYTES = 256 << 10;

    /** The most holds, waiters, deliveries and workers that one session may have. */
    public static final int CLAIMS_PER_SESSION = 65_536;

    /** The default memory budget of all recipes together, in bytes; see {@link Coordination#limitBytes}. */
    public static final long TOTAL_BYTES = 256L << 20;

    /**
     * The memory that locks, semaphores, elections, barriers, jobs and workers can use together even if messages, keys
     * and other data have filled {@link #TOTAL_BYTES}. A voter's small heap lowers it.
     */
    public static final long RESERVED_BYTES = 32L << 20;

    /** The most conditions and writes in one configuration transaction. */
    public static final int TXN_OPERATIONS = 128;

    /** The versions that a configuration key keeps, including the current one and deletions. */
    public static final int KEY_VERSIONS = 10;

    /** The revisions that the configuration change log keeps for watches. */
    public static final int CHANGE_LOG_REVISIONS = 10_000;

    /** The memory budget of the configuration change log, in bytes. */
    public static final long CHANGE_LOG_BYTES = 16L << 20;

    /** The most items in one work group. */
    public static final int GROUP_ITEMS = 10_000;

    /** The most parties of a barrier, and the highest count of a latch. */
    public static final int PARTIES = 65_536;

    /** The most entries that one call lists. */
    public static final int PAGE_ENTRIES = 10_000;

    /** The longest delay or lease. */
    public static final Duration DELAY = Duration.ofDays(365);

    private Limits() {}
}
