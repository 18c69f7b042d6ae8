package io.zab;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The result of comparing the replicas' states at one log position.
 *
 * @param checked the nodes that were compared
 * @param unchecked the other known nodes: they are down, could not compute a digest, or have another version of it than
 *     most
 * @param differences empty if the checked nodes agree
 * @see ClusterAdmin#compareReplicas
 */
public record ReplicaComparison(
        Zxid position, List<PeerId> checked, List<PeerId> unchecked, List<Difference> differences) {

    /** Copies the lists. */
    public ReplicaComparison {
        checked = List.copyOf(checked);
        unchecked = List.copyOf(unchecked);
        differences = List.copyOf(differences);
    }

    /**
     * A state machine whose replicas differ.
     *
     * @param mount the mount's name; empty for {@link ZabNodeBuilder#stateMachine} and the server's key-value store
     * @param sides the groups of nodes that agree with each other
     * @param lastAgreed the last position at which the sides are known to have agreed, or null
     * @param ownDigest whether the state machine {@linkplain StateDigest#of supplied the digest} that differs. If false, the
     *     snapshots or a database's rows differ
     */
    public record Difference(
            String mount,
            List<List<PeerId>> sides,
            @Nullable Zxid lastAgreed,
            boolean ownDigest) {

        /** Copies the lists. */
        public Difference {
            sides = sides.stream().map(List::copyOf).toList();
        }

        @Override
        public String toString() {
            return (mount.isEmpty() ? "the state machine" : "mount \"" + mount + "\"") + " differs between nodes "
                    + sides.stream().map(String::valueOf).collect(Collectors.joining(" and "))
                    + (lastAgreed == null
                            ? ", with no known earlier agreement"
                            : ", which last agreed at " + lastAgreed)
                    + (ownDigest
                            ? ""
                            : " (their snapshots or rows differ. Look for an apply that is not deterministic, a write outside apply, corrupt files, or unsorted output or a new format in replicaContents() or snapshot())");
        }
    }

    @Override
    public String toString() {
        String result = differences.isEmpty()
                ? (checked.size() < 2 ? "no two nodes could be compared" : "nodes " + checked + " agree")
                : differences.stream().map(String::valueOf).collect(Collectors.joining("; "));
        return "at " + position + ", " + result + (unchecked.isEmpty() ? "" : "; unchecked: " + unchecked);
    }

    /** Returns the nodes that are on another side than {@code source} in any difference. */
    public List<PeerId> differingFrom(PeerId source) {
        return differences.stream()
                .map(Difference::sides)
                .filter(sides -> sides.stream().anyMatch(side -> side.contains(source)))
                .flatMap(List::stream)
                .filter(side -> !side.contains(source))
                .flatMap(List::stream)
                .distinct()
                .sorted()
                .toList();
    }
}
