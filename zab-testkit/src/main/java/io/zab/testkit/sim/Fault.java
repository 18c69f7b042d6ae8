package io.zab.testkit.sim;

/** The kinds of fault that the simulator injects. */
public enum Fault {
    /** A process is killed. */
    KILL,
    /** A machine loses power, and its disk may lose unsynced data. */
    POWER_LOSS,
    /** All machines lose power at once. */
    POWER_LOSS_OF_ALL,
    /** A process is killed in the middle of a disk operation. */
    CRASH_AT_DISK_OPERATION,
    /** An fsync of a file fails. */
    SYNC_FAILURE,
    /** A process ends, and its data directory is wiped before it restarts. */
    EMPTY_DIRECTORY,
    /** A connection breaks. */
    BREAK_LINK,
    /** The network is partitioned into two sides. */
    PARTITION,
    /** A link is blocked in one direction. */
    ONE_WAY,
    /** A peer is cut off from all others. */
    ISOLATE,
    /** All blocked and slow links are repaired. Always enabled. */
    HEAL,
    /** A peer tries to lead, regardless of the votes. */
    COUP,
    /** A peer tries to follow a random peer. */
    FOLLOW_ANYBODY,
    /** A process is paused for a while. */
    PAUSE,
    /** A disk stalls for a while. */
    DISK_STALL,
    /** All links are slow for a while. */
    DELAY_SPIKE,
    /** The leader is asked to transfer leadership. */
    HAND_OVER,
    /** A node shuts down gracefully. */
    CLOSE,
    /** Files are corrupted. */
    DAMAGE,
    /** A clock jumps forward or changes speed. */
    CLOCK,
    /** A data directory is replaced by an older copy of itself. */
    ROLL_BACK,
    /** A disk is full for a while. */
    DISK_FULL,
    /** A disk operation other than the fsync of a file fails. */
    IO_ERROR,
    /** A state machine is slow. */
    SLOW_APPLY,
    /** The state machine throws on one peer. */
    APPLY_FAILURE,
    /** A link is slow. */
    SLOW_LINK,
    /** Peers are cut off one by one, then reconnected in a different order. */
    SWIZZLE,
    /** Each direction of each link is independently blocked or open. */
    LINK_GRAPH,
    /** A burst of requests exceeds the usual limit on requests in flight. */
    BURST,
    /** A process ends and stays down long enough to fall behind. */
    OUTAGE,
    /** No file can be opened for a while. */
    NO_DESCRIPTORS,
    /** One link, or all links of one peer, go down and up periodically. */
    FLAP
}
