package io.zab.record.update;

import io.zab.record.state.Chain;
import io.zab.record.state.Part;
import io.zab.record.state.Patch;
import io.zab.record.state.PatchFormat;
import io.zab.record.state.RecordState;
import io.zab.record.state.Step;
import java.util.List;

/** A command in flight, with the runs whose effects it carries. Any thread may call its public methods. */
public final class Attempt<S> {
    final Patch patch;
    final Layer layer;
    private final byte[] command;
    private final List<Run<S>> runs;
    private final long deadlineNanos;

    /** The latest revision at which its reads are known to hold. */
    private long currentAt;

    Attempt(Patch patch, Layer layer, List<Run<S>> runs, long deadlineNanos) {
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
     * Returns whether its functions would read the same from this state with these layers on top.
     *
     * @param own the applied commands whose writes they saw
     */
    boolean isCurrent(RecordState head, Chain own, List<Layer> earlier) {
        boolean current =
                head.isCurrent(patch.parts(), currentAt, own) || head.isCurrent(partsBelow(earlier), currentAt, own);
        if (current) {
            currentAt = head.revision();
        }
        return current;
    }

    /** Omits the keys that these layers have written, which the functions did not read from the state. */
    private List<Part> partsBelow(List<Layer> layers) {
        return patch.parts().stream()
                .map(part -> {
                    List<Step> steps = part.steps().stream()
                            .filter(step ->
                                    layers.stream().allMatch(each -> each.writeOf(part.map(), step.key()) == null))
                            .toList();
                    return new Part(part.map(), part.scanned(), part.cleared(), steps);
                })
                .toList();
    }
}
