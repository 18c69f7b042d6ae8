package io.zab.protocol;

import io.zab.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** A voter change that collects its outcomes. */
public record TestChange(
        SortedSet<PeerId> added,
        SortedSet<PeerId> removed,
        boolean settingsUpdated,
        long deadlineNanos,
        List<ChangeOutcome> outcomes)
        implements ChangeRequest {
    TestChange(SortedSet<PeerId> added, SortedSet<PeerId> removed, boolean settingsUpdated, long deadlineNanos) {
        this(added, removed, settingsUpdated, deadlineNanos, new ArrayList<>());
    }

    public static SortedSet<PeerId> ids(int... values) {
        TreeSet<PeerId> ids = new TreeSet<>();
        for (int value : values) {
            ids.add(PeerId.of(value));
        }
        return ids;
    }

    public boolean isDone() {
        return !outcomes.isEmpty();
    }

    public ChangeOutcome outcome() {
        if (outcomes.size() != 1) {
            throw new AssertionError("expected one outcome but found " + outcomes);
        }
        return outcomes.get(0);
    }

    /** The reason of a change that must have been refused. */
    public String refusal() {
        if (outcome() instanceof ChangeOutcome.NotApplied refused) {
            return refused.reason();
        }
        throw new AssertionError("expected a refusal but found " + outcome());
    }
}
