package io.zab.protocol.replica;

import io.zab.PeerId;
import io.zab.ReplicaComparison.Difference;
import io.zab.Zxid;
import io.zab.protocol.control.CheckRecord.Digest;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a node remembers from earlier comparisons, for as long as its process runs. Not thread-safe. */
final class ComparisonHistory {
    private record Replica(int mount, PeerId node) {}

    /** The last position at which a replica agreed with a majority, or with all others. */
    private final Map<Replica, Zxid> agreed = new LinkedHashMap<>();

    /** Like {@link #agreed}, for the scans of a database. */
    private final Map<Replica, Zxid> rowsAgreed = new LinkedHashMap<>();

    /** The pairs of a node and a voter whose checksums of a scanned state have differed for equal rows, and so prove nothing. */
    private final Set<List<PeerId>> excused = new LinkedHashSet<>();

    /** The differences between databases that the last scans have found. */
    final List<Difference> rowDifferences;

    ComparisonHistory() {
        rowDifferences = List.of();
    }

    /** Adds a comparison to its own history. It forgets the observers that should have reported, and have not. */
    ComparisonHistory(Comparison done, Set<PeerId> nextVoters) {
        Predicate<PeerId> hasLeft =
                node -> !done.kind.atStart() && !nextVoters.contains(node) && !done.hasReported(node);
        rowDifferences = done.rowDifferences();
        excused.addAll(done.history.excused);
        excused.removeIf(pair -> hasLeft.test(pair.getFirst()));
        done.digests.values().stream().filter(Comparison::isScanned).forEach(all -> excuse(done, all));
        agreed.putAll(done.history.agreed);
        rowsAgreed.putAll(done.history.rowsAgreed);
        agreed.keySet().removeIf(replica -> hasLeft.test(replica.node));
        rowsAgreed.keySet().removeIf(replica -> hasLeft.test(replica.node));
        done.digests.forEach((subject, all) -> {
            if (done.kind.hashesContents() || !Comparison.isScanned(all)) {
                recordAgreement(done, agreed, subject.id(), done.sides(all));
            }
            if (done.kind.coversAll()) {
                recordAgreement(
                        done,
                        rowsAgreed,
                        subject.id(),
                        Comparison.sides(Comparison.rowsOf(subject, all), Digest::contentsHash));
            }
        });
    }

    private void excuse(Comparison done, Map<PeerId, Digest> all) {
        all.forEach((node, own) -> all.forEach((other, theirs) -> {
            if (own.hash() == theirs.hash()) {
                excused.remove(List.of(node, other));
            } else if (done.kind.hashesContents()
                    && done.voters.contains(other)
                    && own.contentsHash() == theirs.contentsHash()) {
                excused.add(List.of(node, other));
            }
        }));
    }

    private static void recordAgreement(
            Comparison done, Map<Replica, Zxid> positions, int mount, List<List<PeerId>> sides) {
        for (List<PeerId> side : sides) {
            if (done.isMajority(side.stream().filter(done::isInService)) || (side.size() > 1 && sides.size() == 1)) {
                side.forEach(node -> positions.put(new Replica(mount, node), done.position));
            }
        }
    }

    /** Adopts what another node knows of the last agreement of all voters. */
    void onDigest(Digest digest, Set<PeerId> voters) {
        voters.forEach(voter -> agreed.merge(new Replica(digest.id(), voter), digest.agreed(), Zxid::max));
    }

    boolean isExcused(PeerId node, PeerId voter) {
        return excused.contains(List.of(node, voter));
    }

    /** Returns the last position at which all these nodes agreed. */
    Zxid allAgreedAt(int mount, Set<PeerId> nodes) {
        return agreedAt(agreed, mount, nodes).reduce(Zxid::min).orElse(Zxid.NONE);
    }

    /** Returns the last position at which these sides agreed, or null if none is known. */
    @Nullable
    Zxid lastAgreed(int mount, List<List<PeerId>> sides, Zxid now) {
        return lastAgreed(agreed, mount, sides, now);
    }

    /** Like {@link #lastAgreed(int, List, Zxid)}, but counts only scans. */
    @Nullable
    Zxid rowsLastAgreed(int mount, List<List<PeerId>> sides, Zxid now) {
        return lastAgreed(rowsAgreed, mount, sides, now);
    }

    private static @Nullable Zxid lastAgreed(
            Map<Replica, Zxid> positions, int mount, List<List<PeerId>> sides, Zxid now) {
        Zxid last = sides.stream()
                .map(side -> agreedAt(positions, mount, side).reduce(Zxid.NONE, Zxid::max))
                .reduce(now, Zxid::min);
        return last.equals(Zxid.NONE) ? null : last;
    }

    private static Stream<Zxid> agreedAt(Map<Replica, Zxid> positions, int mount, Collection<PeerId> nodes) {
        return nodes.stream().map(node -> positions.getOrDefault(new Replica(mount, node), Zxid.NONE));
    }
}
