package io.zab.protocol.replica;

import io.zab.PeerId;
import io.zab.protocol.control.CheckRecord.Digest;
import io.zab.protocol.control.CheckRecord.Reported;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides from the reports of one comparison which nodes are right.
 *
 * <p>Invariant (rule C4): if the contents were hashed, a node is contradicted only by nodes whose contents differ from its own. Unless the
 * state is scanned, their own digests differ too. So equal replicas never contradict each other, even if a release has changed the digest.
 * A state without its own digest outvotes no node. No comparison outvotes all voters that are in service.
 */
final class Verdicts {
    private final Comparison comparison;

    Verdicts(Comparison comparison) {
        this.comparison = comparison;
    }

    Verdict of(PeerId node) {
        if (isOutvoted(node) && !outvotesEveryVoter()) {
            return Verdict.OUTVOTED;
        }
        if (matchesMajority(node)) {
            return isInMinority(node) ? Verdict.SNAPSHOT_DIFFERS : Verdict.CONFIRMED;
        }
        if (isDisputed(node)) {
            return Verdict.DISPUTED;
        }
        return comparison.isInService(node) && !isInMinority(node) && !lacksRows(node)
                ? Verdict.UNDISPUTED
                : Verdict.DOUBTFUL;
    }

    /** Returns why the verdict on a node that has reported allows no copy, as the predicate of a sentence. */
    String objectionTo(PeerId node) {
        if (!comparison.isInService(node)) {
            return "is out of service";
        }
        return lacksRows(node) ? "cannot read its rows" : "is in the minority";
    }

    /** Returns the verdicts on the nodes that have reported. */
    Map<PeerId, Verdict> all() {
        Map<PeerId, Verdict> verdicts = new TreeMap<>();
        comparison.reports.keySet().forEach(node -> verdicts.put(node, of(node)));
        return verdicts;
    }

    /** Returns whether a suspended node may serve again. Only a comparison that could have shown its difference clears it. */
    boolean clears(PeerId node) {
        return of(node).endsSuspension()
                && (comparison.kind.hashesContents() || ownDigests(node).noneMatch(Comparison::isScanned));
    }

    /** Returns whether a majority contradicts a digest that the node's state machines define, or its scanned rows. */
    private boolean isOutvoted(PeerId node) {
        return ownDigests(node)
                .anyMatch(all -> comparison.equalSides(all).stream()
                        .anyMatch(side -> comparison.isMajority(side.stream()
                                .filter(comparison::isInService)
                                .filter(other -> contradicts(all, node, other) || hasOtherRows(all, node, other)))));
    }

    /** The digest of a scanned state does not cover its values, and all releases write its rows alike. */
    private boolean hasOtherRows(Map<PeerId, Digest> all, PeerId node, PeerId other) {
        Digest own = Objects.requireNonNull(all.get(node));
        Digest theirs = Objects.requireNonNull(all.get(other));
        return comparison.kind.hashesContents()
                && Comparison.isScanned(all)
                && hashEmptyStateAlike(own, theirs)
                && own.contentsHash() != theirs.contentsHash();
    }

    /** Each voter may be wrong in another state machine. */
    private boolean outvotesEveryVoter() {
        return comparison.voters.stream().filter(comparison::isInService).allMatch(this::isOutvoted);
    }

    /** Returns whether the serving voters share a digest that contradicts the starting node's. */
    private boolean isDisputed(PeerId node) {
        Reported report = comparison.reports.get(node);
        return report != null && report.starting() && ownDigests(node).anyMatch(all -> disputes(all, node));
    }

    private boolean disputes(Map<PeerId, Digest> all, PeerId node) {
        List<PeerId> serving =
                all.keySet().stream().filter(this::isServingVoter).toList();
        return comparison.equalSides(all).stream().anyMatch(side -> side.containsAll(serving))
                && !serving.isEmpty()
                && !differsOnEveryVoter(all)
                && serving.stream().allMatch(other -> contradicts(all, node, other));
    }

    /** Returns whether the serving voters contradict both the digest and the rows of this database. */
    boolean disputesDatabase(PeerId node, int mount) {
        return scansOf(node, mount).anyMatch(all -> disputes(all, node));
    }

    /** Returns whether voters serve, and do not dispute this database. After a restart of all nodes, none serves yet. */
    boolean acceptsDatabase(PeerId node, int mount) {
        return scansOf(node, mount)
                .anyMatch(all -> all.keySet().stream().anyMatch(this::isServingVoter) && !disputes(all, node));
    }

    /** Returns whether the node has reported, and has not failed to hash this mount. */
    boolean hasFinished(PeerId node, int mount) {
        return comparison.hasAllDigests(node)
                || (comparison.hasHashed(node) && scansOf(node, mount).findAny().isPresent());
    }

    private Stream<Map<PeerId, Digest>> scansOf(PeerId node, int mount) {
        return ownDigests(node)
                .filter(all -> comparison.kind.hashesContents()
                        && Objects.requireNonNull(all.get(node)).id() == mount);
    }

    /** Returns whether three or more voters have all reported, and no two agree. No majority can then decide a dispute. */
    private boolean differsOnEveryVoter(Map<PeerId, Digest> all) {
        return comparison.voters.size() >= 3
                && comparison.equalSides(all).stream()
                                .filter(side -> votersIn(side) == 1)
                                .count()
                        == comparison.voters.size();
    }

    /** Two codes with the same 64-bit hash of the empty state differ only by the mounts' versions. */
    private static boolean hashEmptyStateAlike(Digest one, Digest other) {
        long difference = one.code() - other.code();
        return difference == (int) difference;
    }

    /** If the empty states hash differently or the snapshots are equal, the digest may have changed while the state has not. */
    private boolean contradicts(Map<PeerId, Digest> all, PeerId node, PeerId other) {
        Digest own = Objects.requireNonNull(all.get(node));
        Digest theirs = Objects.requireNonNull(all.get(other));
        return own.hash() != theirs.hash()
                && hashEmptyStateAlike(own, theirs)
                && !(Comparison.isScanned(all) && comparison.history.isExcused(node, other))
                && (!comparison.kind.hashesContents() || own.contentsHash() != theirs.contentsHash());
    }

    /** Returns whether each of the node's own digests is that of a majority, or of all voters. */
    private boolean matchesMajority(PeerId node) {
        return comparison.hasAllDigests(node)
                && ownDigests(node)
                        .allMatch(all -> comparison.sides(all).stream()
                                .filter(side -> side.contains(node))
                                .anyMatch(side -> side.containsAll(comparison.voters)
                                        || comparison.isMajority(side.stream().filter(comparison::isInService))));
    }

    /**
     * Returns whether the node is on a side that has fewer voters in service than another. In a tie of own digests, a side
     * loses if fewer of its voters serve, or else if it has the state of a suspended node.
     */
    private boolean isInMinority(PeerId node) {
        Comparator<List<PeerId>> byVoters = Comparator.comparingLong(this::votersIn);
        Comparator<List<PeerId>> byStanding = byVoters.thenComparingLong(
                        side -> side.stream().filter(this::isServingVoter).count())
                .thenComparing(side -> side.stream().allMatch(comparison::isInService));
        return comparison.digests.entrySet().stream()
                        .anyMatch(entry -> loses(
                                node,
                                comparison.equalSides(entry.getValue()),
                                entry.getKey().isOwnDigest() ? byStanding : byVoters))
                || comparison.rowDifferences().stream().anyMatch(rows -> loses(node, rows.sides(), byVoters));
    }

    private static boolean loses(PeerId node, List<List<PeerId>> sides, Comparator<List<PeerId>> order) {
        List<PeerId> best = Collections.max(sides, order);
        return sides.stream().anyMatch(side -> side.contains(node) && order.compare(side, best) < 0);
    }

    private long votersIn(List<PeerId> side) {
        return side.stream()
                .filter(comparison.voters::contains)
                .filter(comparison::isInService)
                .count();
    }

    private boolean isServingVoter(PeerId node) {
        return comparison.voters.contains(node)
                && comparison.isInService(node)
                && !Objects.requireNonNull(comparison.reports.get(node)).starting();
    }

    private Stream<Map<PeerId, Digest>> ownDigests(PeerId node) {
        return comparison.digests.entrySet().stream()
                .filter(entry -> entry.getKey().isOwnDigest())
                .map(Map.Entry::getValue)
                .filter(all -> all.containsKey(node));
    }

    /** Returns whether the node failed a scan that others completed. A copy of its files could spread the corruption. */
    private boolean lacksRows(PeerId node) {
        return comparison.kind.coversAll()
                && comparison.hasHashed(node)
                && !comparison.hasAllDigests(node)
                && comparison.digests.values().stream()
                        .anyMatch(all -> !all.containsKey(node)
                                && all.values().stream()
                                        .anyMatch(it -> it.contents().areRows()));
    }
}
