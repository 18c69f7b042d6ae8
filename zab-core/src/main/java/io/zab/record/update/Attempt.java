package io.zab.record.update;

import java.util.List;

/** A command in flight, with the runs whose effects it carries. Immutable. */
public final class Attempt<S> {
    final long id;
    final Layer layer;
    private final byte[] command;
    private final List<Run<S>> runs;
    private final long deadlineNanos;

    Attempt(long id, Layer layer, byte[] command, List<Run<S>> runs, long deadlineNanos) {
        this.id = id;
        this.layer = layer;
        this.command = command;
        this.runs = runs;
        this.deadlineNanos = deadlineNanos;
    }

    public byte[] command() {
        return command;
    }

    public List<Run<S>> runs() {
        return runs;
    }

    /** Returns the latest deadline of its updates. */
    public long deadlineNanos() {
        return deadlineNanos;
    }
}
