package io.zab;

import java.util.Collection;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The members of a cluster as one node sees them. Immutable. Get it from {@link ClusterAdmin#members()}. */
public final class Members {
    private final SortedSet<PeerId> voters;
    private final SortedSet<PeerId> pendingVoters;
    private final SortedSet<PeerId> observers;
    private final int level;

    private Members(SortedSet<PeerId> voters, SortedSet<PeerId> pendingVoters, SortedSet<PeerId> observers, int level) {
        this.voters = voters;
        this.pendingVoters = pendingVoters;
        this.observers = observers;
        this.level = level;
    }

    /** Returns a view with the given values, for example for a test double. The collections are copied. */
    public static Members of(
            Collection<PeerId> voters, Collection<PeerId> pendingVoters, Collection<PeerId> observers, int level) {
        return new Members(copy(voters), copy(pendingVoters), copy(observers), level);
    }

    private static SortedSet<PeerId> copy(Collection<PeerId> ids) {
        return Collections.unmodifiableSortedSet(new TreeSet<>(ids));
    }

    /** Returns the voters after the last completed change, or those in {@code peers(...)} until the node has data. */
    public SortedSet<PeerId> voters() {
        return voters;
    }

    /** Returns the whole new set of voters while a change is in progress, and otherwise an empty set. */
    public SortedSet<PeerId> pendingVoters() {
        return pendingVoters;
    }

    /**
     * Returns the non-voting nodes that are connected to this node, and this node if it is one. Nodes that run with
     * {@link ZabNodeBuilder#observer()} do not connect to each other, so ask a voter for all of them.
     */
    public SortedSet<PeerId> observers() {
        return observers;
    }

    /**
     * Returns the lowest feature level of this node and its connected voters. Observers and voter changes need level 2,
     * which is the default. A node with {@link ZabNodeBuilder#fixedVoters()} has level 1.
     */
    public int level() {
        return level;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Members that
                && voters.equals(that.voters)
                && pendingVoters.equals(that.pendingVoters)
                && observers.equals(that.observers)
                && level == that.level;
    }

    @Override
    public int hashCode() {
        return Objects.hash(voters, pendingVoters, observers, level);
    }

    @Override
    public String toString() {
        return "Members[voters=" + voters + ", pendingVoters=" + pendingVoters + ", observers=" + observers + ", level="
                + level + "]";
    }
}
