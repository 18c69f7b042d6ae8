package io.zab.recipes;

import java.time.Duration;

/**
 * The limits of the recipes. They are part of the replicated state machine, so they are the same on every node.
 *
 * <p>Every node keeps the whole state in its heap. While it writes a snapshot, it also keeps the entries that were
 * changed or deleted after the snapshot began. A node that restores a snapshot normally keeps its old state until it
 * has read the new one. If its heap cannot hold both, it drops the old state first, and calls to the recipes on that
 * node wait until the restore ends.
 *
 * <p>On a full cluster, this work may use extra space, with the default budget and heaps of 1 GiB:
 *
 * <ul>
 *   <li>Locks of every kind, elections, jobs, workers, and ephemeral keys of up to 16 KiB share a reserve of 32 MiB,
 *       even beyond a quota.
 *   <li>If one namespace has filled the reserve, the others share 8 MiB more while they have about a hundred locks or
 *       fewer.
 *   <li>Deliveries get 16 MiB, which is 50,000 of them. When this space is full, each process gets only one message of
 *       each queue at a time.
 *   <li>Small namespaces, which use less than 16 MiB, share 32 MiB. Each may grow while it leaves as much of this space
 *       free as it uses itself.
 * </ul>
 *
 * <p>With other heaps, the reserve is an eighth of what the smallest voter's heap holds, but at least 1 MiB and at most
 * 32 MiB. The other namespaces' locks get a quarter of that size, and the deliveries half. With another limit, a
 * namespace is small below a sixteenth of it, and the small ones share an eighth. An election's payload of more than 1
 * KiB must fit into its namespace's quota.
 */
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
