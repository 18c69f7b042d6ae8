package io.zab;

import java.util.Collections;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The voters to add and to remove in one {@linkplain ClusterAdmin#change change}. Immutable: each method returns a new
 * value.
 *
 * <pre>{@code
 * VoterChange.create().add(4).remove(1)
 * }</pre>
 */
public final class VoterChange {
    private static final VoterChange EMPTY =
            new VoterChange(Collections.emptySortedSet(), Collections.emptySortedSet(), false);

    private final SortedSet<PeerId> added;
    private final SortedSet<PeerId> removed;
    private final boolean settingsUpdated;

    private VoterChange(SortedSet<PeerId> added, SortedSet<PeerId> removed, boolean settingsUpdated) {
        this.added = added;
        this.removed = removed;
        this.settingsUpdated = settingsUpdated;
    }

    /** Returns a change that adds and removes nothing. */
    public static VoterChange create() {
        return EMPTY;
    }

    /**
     * Returns a change that also makes the given nodes voters. Adding a node that is already a voter has no effect.
     *
     * @throws IllegalArgumentException if an id is outside 1 to {@value PeerId#MAX}, or this change removes it
     */
    public VoterChange add(int... ids) {
        return new VoterChange(with(added, ids, removed), removed, settingsUpdated);
    }

    /**
     * Returns a change that also makes the given voters observers. Removing a node that is not a voter has no effect.
     *
     * @throws IllegalArgumentException if an id is outside 1 to {@value PeerId#MAX}, or this change adds it
     */
    public VoterChange remove(int... ids) {
        return new VoterChange(added, with(removed, ids, added), settingsUpdated);
    }

    /**
     * Returns a change that asserts that every voter will list all new voters in {@code peers(...)} at its next start.
     *
     * <p>Without this assertion, the leader refuses a change if a voter was started with a list that lacks a majority
     * of the new voters, as in growth from one voter to three. If that voter lost its data directory and started with
     * the old list, it could bootstrap a second cluster. So update the stored settings first; no restart is needed.
     */
    public VoterChange settingsUpdated() {
        return new VoterChange(added, removed, true);
    }

    /** Returns the nodes to add. */
    public SortedSet<PeerId> added() {
        return added;
    }

    /** Returns the nodes to remove. */
    public SortedSet<PeerId> removed() {
        return removed;
    }

    /** Returns whether this change makes the assertion of {@link #settingsUpdated()}. */
    public boolean isSettingsUpdated() {
        return settingsUpdated;
    }

    private static SortedSet<PeerId> with(SortedSet<PeerId> before, int[] ids, SortedSet<PeerId> opposite) {
        SortedSet<PeerId> all = new TreeSet<>(before);
        for (int id : ids) {
            PeerId peer = PeerId.of(id);
            if (opposite.contains(peer)) {
                throw new IllegalArgumentException("Peer " + id + " is both added and removed. To replace a voter's"
                        + " machine and keep its id, start the new machine with an empty data directory instead");
            }
            all.add(peer);
        }
        return Collections.unmodifiableSortedSet(all);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof VoterChange that
                && added.equals(that.added)
                && removed.equals(that.removed)
                && settingsUpdated == that.settingsUpdated;
    }

    @Override
    public int hashCode() {
        return Objects.hash(added, removed, settingsUpdated);
    }

    @Override
    public String toString() {
        return "VoterChange[add=" + added + ", remove=" + removed + (settingsUpdated ? ", settingsUpdated]" : "]");
    }
}
