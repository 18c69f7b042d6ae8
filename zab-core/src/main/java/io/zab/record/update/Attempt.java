package io.zab.record.update;

import io.zab.record.state.Chain;
import io.zab.record.state.Patch;
import io.zab.record.state.PatchFormat;
import java.util.List;

/** A command in flight, with the runs whose effects it carries. Any thread may call its public methods. */
public final class Attempt<S> {
    final Patch patch;
    final Layer layer;

    /** How long its node needs for another attempt. */
    final long turnNanos;

    private final byte[] command;
    private final List<Run<S>> runs;
    private final long deadlineNanos;

    /** The latest revision at which its reads are known to hold. */
    private long currentAt;

    Attempt(Patch patch, Layer layer, List<Run<S>> runs, long deadlineNanos, long turnNanos) {
        this.turnNanos = turnNanos;
        this.patch = patch;
        this.layer = layer;
        this.command = PatchFormat.encode(patch);
        this.runs = runs;
        this.deadlineNanos = deadlineNanos;
        this.currentAt = patch.base();
    }

    public byte[] command() {
        return command;
    }

    public List<Run<S>> runs() {
        return runs;
    }

    /** Returns whether it may pass a low disk. */
    public boolean addsNothing() {
        return layer.onlyDeletes || Growth.boundOf(patch.parts()) == 0;
    }

    /** Returns the latest deadline of its updates. */
    public long deadlineNanos() {
        return deadlineNanos;
    }

    /**
     * Returns whether its functions would read the same from an applied state with the earlier commands on top.
     *
     * @param own the applied commands whose writes they saw
     */
    boolean isCurrent(Overlay earlier, Chain own) {
        boolean current = earlier.base.isCurrent(patch.parts(), currentAt, own, earlier);
        if (current) {
            currentAt = earlier.base.revision();
        }
        return current;
    }
}
