package io.zab.testkit.internal.model;

import io.zab.PeerId;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A request to change the voters.
 *
 * @param number distinguishes equal requests
 * @param peer the peer that received the request
 * @param settled the newest configuration whose seal was committed when the request was submitted, or null
 */
public record ModelChange(
        int number,
        int peer,
        SortedSet<PeerId> added,
        SortedSet<PeerId> removed,
        @Nullable ModelBatch settled) {
    /** How a request ended. */
    public enum Result {
        APPLIED,
        NOT_APPLIED,
        UNKNOWN
    }

    /** Returns the voters that this change makes of {@code voters}. */
    public SortedSet<PeerId> applyTo(Set<PeerId> voters) {
        SortedSet<PeerId> after = new TreeSet<>(voters);
        after.addAll(added);
        after.removeAll(removed);
        return after;
    }

    @Override
    public String toString() {
        return "change " + number + " (add " + added + ", remove " + removed + ")";
    }
}
