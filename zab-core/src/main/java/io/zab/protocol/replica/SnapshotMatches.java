package io.zab.protocol.replica;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.protocol.control.CheckRecord.Digest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Remembers whose snapshots have matched, to decide whether different snapshots prove different states. Not thread-safe.
 *
 * <p>Invariant (rule C17): two snapshots contradict each other only if they differ in more than the order of their bytes, the two
 * nodes have matched since either state was last rebuilt, and no difference in that state machine has vanished by itself.
 */
final class SnapshotMatches {
    private record Pair(int mount, PeerId node, PeerId voter) {}

    private final Map<Pair, Zxid> matchedAt = new LinkedHashMap<>();
    private final Map<Pair, Zxid> differedAt = new LinkedHashMap<>();

    /** The mounts whose snapshots have differed and matched again, as they do if they include the time. */
    private final Set<Integer> unsteady = new TreeSet<>();

    SnapshotMatches() {}

    /** Adds a comparison to the earlier ones. */
    SnapshotMatches(SnapshotMatches earlier, Comparison done, Predicate<PeerId> hasLeft) {
        matchedAt.putAll(earlier.matchedAt);
        differedAt.putAll(earlier.differedAt);
        unsteady.addAll(earlier.unsteady);
        matchedAt.keySet().removeIf(pair -> hasLeft.test(pair.node) || hasLeft.test(pair.voter));
        differedAt.keySet().removeIf(pair -> hasLeft.test(pair.node) || hasLeft.test(pair.voter));
        for (Map<PeerId, Digest> all : done.digests.values()) {
            all.forEach((node, own) -> all.forEach((other, theirs) -> {
                if (done.voters.contains(other) && areComparable(own, theirs)) {
                    add(new Pair(own.id(), node, other), own, theirs);
                }
            }));
        }
    }

    private void add(Pair pair, Digest own, Digest theirs) {
        if (differ(own, theirs)) {
            differedAt.put(pair, own.position());
            return;
        }
        matchedAt.put(pair, own.position());
        Zxid differed = differedAt.remove(pair);
        if (differed != null && isCurrent(differed, own, theirs)) {
            unsteady.add(pair.mount);
        }
    }

    /** States that were never rebuilt began empty, which counts as a match. */
    boolean contradict(PeerId node, Digest own, PeerId voter, Digest theirs) {
        return differ(own, theirs)
                && !unsteady.contains(own.id())
                && isCurrent(matchedAt.getOrDefault(new Pair(own.id(), node, voter), Zxid.NONE), own, theirs);
    }

    /** Returns whether the snapshots are known to differ in more than the order of their bytes. */
    static boolean differ(Digest one, Digest other) {
        return areComparable(one, other) && one.contentsHash() != other.contentsHash();
    }

    /** Returns whether the snapshots are known to have the same bytes, in any order. */
    static boolean match(Digest one, Digest other) {
        return one.hash() == other.hash() || (areComparable(one, other) && !differ(one, other));
    }

    /** Another version of the mount may write another format. */
    private static boolean areComparable(Digest one, Digest other) {
        return one.rebuiltAt() != null && other.rebuiltAt() != null && one.code() == other.code();
    }

    /** Returns whether neither state was rebuilt after this position. */
    private static boolean isCurrent(Zxid position, Digest one, Digest other) {
        return !position.isBefore(Objects.requireNonNull(one.rebuiltAt()))
                && !position.isBefore(Objects.requireNonNull(other.rebuiltAt()));
    }
}
