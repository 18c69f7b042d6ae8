package io.zab.testkit.history;

/** The result of a linearizability check. */
public enum Verdict {
    /** Some sequential order explains every response. */
    LINEARIZABLE,
    /** No sequential order explains every response. */
    NOT_LINEARIZABLE,
    /** The budget ran out before the check finished. Never treat this as a pass. */
    UNDECIDED
}
