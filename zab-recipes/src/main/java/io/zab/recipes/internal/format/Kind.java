package io.zab.recipes.internal.format;

/** The kinds of recipe that share the namespace. The constants' names are stored in the log and in snapshots. */
public enum Kind {
    LOCK("lock"),
    READ_WRITE_LOCK("read-write lock"),
    SEMAPHORE("semaphore"),
    ELECTION("election"),
    QUEUE("queue"),
    WORK_GROUP("work group"),
    COUNTER("counter"),
    LATCH("latch"),
    BARRIER("barrier");

    private final String label;

    Kind(String label) {
        this.label = label;
    }

    /** Returns the kind and the name for a message, such as {@code lock "billing"}. */
    public String named(String name) {
        return label + " " + Checks.quote(name);
    }
}
