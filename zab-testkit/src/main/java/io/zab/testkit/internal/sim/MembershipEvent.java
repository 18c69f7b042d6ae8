package io.zab.testkit.internal.sim;

/** What the runs with voter changes and observers count, to show that they reach the cases that they are meant for. */
public enum MembershipEvent {
    /** The seal of a voter change was committed. The next five events count kinds of such changes. */
    CHANGE_COMMITTED,
    VOTER_ADDED,
    VOTER_REMOVED,
    VOTER_REPLACED,
    GREW_FROM_ONE_TO_THREE,
    LEADER_REMOVED,
    /** A later leader sealed a change that an earlier one had appended. */
    CHANGE_INHERITED,
    /** A peer removed a voter change from its log. */
    CHANGE_TRUNCATED,
    /** A process of an old or new voter ended between a change and the commit of its seal. */
    CRASH_DURING_CHANGE,
    /** A leader that its own log removes from the voters was established. */
    REMOVED_VOTER_ESTABLISHED,
    REQUEST_SUCCEEDED,
    REQUEST_REFUSED,
    REQUEST_UNKNOWN,
    /** The operator stopped a removed voter after the change had succeeded. */
    REMOVED_VOTER_STOPPED,
    /** A bare majority of the new voters served after all machines had lost power at the moment of success. */
    NEW_MAJORITY_SERVED_ALONE,
    /** A dial-only observer with a new directory applied its first record or snapshot. */
    OBSERVER_JOINED,
    /** A handshake failed because another process had the same id. */
    ID_REFUSED,
    /** A process stopped because another one had registered with its id. */
    ID_SUPERSEDED,
    LEVEL_ONE_UPGRADED,
    LEVEL_TWO_DOWNGRADED,
    /** A process at level 1 stopped because it received a voter change. */
    LEVEL_ONE_STOPPED,
    /** The seal of a configuration with a higher payload limit was committed. */
    PAYLOAD_LIMIT_RAISED
}
