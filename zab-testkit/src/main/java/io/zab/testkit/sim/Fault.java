package io.zab.testkit.sim;

/** Faults, in the order of their weights. */
public enum Fault {
    /** A process is killed. */
    KILL,
    /** A machine loses power, and its disk what was not synced. */
    POWER_LOSS,
    /** All machines lose power at once. */
    POWER_LOSS_OF_ALL,
    /** A process is killed at any disk operation, half done. */
    CRASH_AT_DISK_OPERATION,
    /** The sync of a file fails. */
    SYNC_FAILURE,
    /** A process ends, and its directory is emptied before the next one starts. */
    EMPTY_DIRECTORY,
    /** A connection breaks. */
    BREAK_LINK,
    /** The peers are parted into two sides. */
    PARTITION,
    /** A link is cut in one direction. */
    ONE_WAY,
    /** A peer is cut off from all others. */
    ISOLATE,
    /** What has been cut or slowed is whole again. Always on. */
    HEAL,
    /** A peer declares itself a candidate, whatever anybody votes. */
    COUP,
    /** A peer follows anybody. */
    FOLLOW_ANYBODY,
    /** A process stands still for a while. */
    PAUSE,
    /** A disk stands still for a while. */
    DISK_STALL,
    /** All links are slow for a while. */
    DELAY_SPIKE,
    /** The leader is asked to hand over. */
    HAND_OVER,
    /** A node is closed. */
    CLOSE,
    /** Files are damaged. */
    DAMAGE,
    /** A clock jumps forward, or goes at another speed. */
    CLOCK,
    /** A directory becomes an older copy of itself. */
    ROLL_BACK,
    /** A disk is full for a while. */
    DISK_FULL,
    /** An operation of a disk fails, other than the sync of a file. */
    IO_ERROR,
    /** A state machine is slow. */
    SLOW_APPLY,
    /** A state machine throws at one peer. */
    APPLY_FAILURE,
    /** A link is slow. */
    SLOW_LINK,
    /** Peers are cut off one after the other, and come back in another order. */
    SWIZZLE,
    /** The links are any graph, each direction for itself. */
    LINK_GRAPH,
    /** More is asked for at once than is allowed. */
    BURST,
    /** A process ends, and starts only when the others have gone on. */
    OUTAGE,
    /** No file can be opened for a while. */
    NO_DESCRIPTORS,
    /** A link, or all of one peer, come and go at a steady beat. */
    FLAP
}
