package io.zab.protocol.control;

import io.zab.PeerId;
import io.zab.ReplicaComparison;
import io.zab.ReplicaComparison.Difference;
import io.zab.Zxid;
import io.zab.protocol.control.CheckRecord.Compare;
import io.zab.protocol.control.CheckRecord.Contents;
import io.zab.protocol.control.CheckRecord.Digest;
import io.zab.protocol.control.CheckRecord.Reported;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The digests at one log position, and what follows from them. Not thread-safe. */
final class Comparison {
    private record Subject(int id, String mount, int version) {}

    private record Replica(int mount, PeerId node) {}

    final Zxid position;
    final boolean confirming;
    final boolean forced;
    final boolean atStart;
    private final Set<PeerId> voters;
    private final Map<Subject, Map<PeerId, Digest>> digests = new LinkedHashMap<>();
    private final Map<PeerId, Reported> reports = new TreeMap<>();

    /** The last earlier position at which a replica agreed with a majority, or with all others. */
    private final Map<Replica, Zxid> agreed = new LinkedHashMap<>();

    private List<Difference> earlierRows = List.of();

    Comparison(Zxid position, Compare compare, Set<PeerId> voters) {
        this.position = position;
        this.confirming = compare.confirming();
        this.forced = compare.forced();
        this.atStart = compare.atStart();
        this.voters = voters;
    }

    Comparison next(Zxid at, Compare compare, Set<PeerId> nextVoters) {
        Comparison next = new Comparison(at, compare, nextVoters);
        next.earlierRows = rowDifferences();
        next.agreed.putAll(agreed);
        next.agreed
                .keySet()
                .removeIf(replica -> !atStart && !nextVoters.contains(replica.node) && !hasReported(replica.node));
        digests.forEach((subject, all) -> {
            for (List<PeerId> side : sides(all)) {
                if (isMajority(side.stream().filter(this::isInService))
                        || (side.size() > 1 && side.size() == all.size())) {
                    side.forEach(node -> next.agreed.put(new Replica(subject.id, node), position));
                }
            }
        });
        return next;
    }

    void add(PeerId node, Digest digest) {
        if (digest.position().equals(position)) {
            digests.computeIfAbsent(new Subject(digest.id(), digest.mount(), digest.version()), any -> new TreeMap<>())
                    .put(node, digest);
            voters.forEach(voter -> agreed.merge(new Replica(digest.id(), voter), digest.agreed(), Zxid::max));
        }
    }

    void add(PeerId node, Reported report) {
        if (report.position().equals(position)) {
            reports.put(node, report);
        }
    }

    boolean hasReported(PeerId node) {
        return reports.containsKey(node);
    }

    /** Returns whether the node has reported, and was not busy. */
    boolean hasHashed(PeerId node) {
        Reported report = reports.get(node);
        return report != null && report.digests() >= 0;
    }

    /** Returns the mounts of which all voters have the same digest. */
    Stream<Integer> unanimousMounts() {
        return digests.entrySet().stream()
                .filter(entry -> sides(entry.getValue()).stream().anyMatch(side -> side.containsAll(voters)))
                .map(entry -> entry.getKey().id);
    }

    Zxid votersAgreedAt(int mount) {
        return agreedAt(mount, voters).reduce(Zxid::min).orElse(Zxid.NONE);
    }

    private Stream<Zxid> agreedAt(int mount, Collection<PeerId> nodes) {
        return nodes.stream().map(node -> agreed.getOrDefault(new Replica(mount, node), Zxid.NONE));
    }

    ReplicaComparison result(Set<PeerId> observers) {
        Set<PeerId> checked = new TreeSet<>(reports.keySet());
        checked.removeIf(node -> !hasAllDigests(node));
        List<Difference> differences = new ArrayList<>();
        digests.forEach((subject, all) -> {
            List<List<PeerId>> sides = sides(all);
            if (sides.size() > 1) {
                Zxid last = sides.stream()
                        .map(side -> agreedAt(subject.id, side).reduce(Zxid.NONE, Zxid::max))
                        .reduce(position, Zxid::min);
                differences.add(new Difference(
                        subject.mount, sides, last.equals(Zxid.NONE) ? null : last, subject.version > 0));
            }
            if (!isMostCommonVersion(subject)) {
                checked.removeAll(all.keySet());
            }
        });
        differences.addAll(rowDifferences());
        List<PeerId> unchecked = Stream.of(
                        voters, atStart ? Collections.<PeerId>emptySet() : observers, reports.keySet())
                .flatMap(Set::stream)
                .filter(node -> !checked.contains(node))
                .distinct()
                .sorted()
                .toList();
        return new ReplicaComparison(position, List.copyOf(checked), unchecked, differences);
    }

    /** Returns whether all nodes hash their whole states, as they do for an operator. */
    boolean isFull() {
        return confirming && !atStart;
    }

    /** Returns the databases whose rows differ although their digests agree. Only a full comparison changes them (rule C12). */
    List<Difference> rowDifferences() {
        if (!isFull()) {
            return earlierRows;
        }
        List<Difference> differences = new ArrayList<>();
        digests.forEach((subject, all) -> {
            Map<PeerId, Digest> rows = rowsOf(subject, all);
            if (rows.values().stream()
                            .map(it -> List.of(it.hash(), it.snapshotHash()))
                            .distinct()
                            .count()
                    > sides(rows).size()) {
                differences.add(new Difference(subject.mount, sides(rows, Digest::snapshotHash), null, false));
            }
        });
        return differences;
    }

    /** Returns whether a majority shares other rows than the node's, or {@code before} if this comparison does not show it. */
    boolean hasOtherRows(PeerId node, boolean before) {
        for (var entry : digests.entrySet()) {
            Map<PeerId, Digest> all = entry.getValue();
            Digest own = all.get(node);
            if (own != null && own.contents() == Contents.ROWS && (own.version() == 0 || isFull())) {
                var sides = own.version() == 0 ? sides(all) : sides(rowsOf(entry.getKey(), all), Digest::snapshotHash);
                return sides.stream()
                        .filter(side -> isMajority(side.stream()))
                        .findAny()
                        .map(majority -> !majority.contains(node))
                        .orElse(before && !all.keySet().containsAll(voters));
            }
        }
        return before;
    }

    /** An older node hashes its rows alike, so it is included once a newer one states that this is a database. */
    private static Map<PeerId, Digest> rowsOf(Subject subject, Map<PeerId, Digest> all) {
        Map<PeerId, Digest> rows = new TreeMap<>(all);
        rows.values().removeIf(it -> it.contents() == Contents.UNORDERED);
        return subject.version > 0 && rows.values().stream().anyMatch(it -> it.contents() == Contents.ROWS)
                ? rows
                : Collections.emptyMap();
    }

    /** Returns whether the node failed a scan that others completed. A copy of its files could spread the corruption. */
    private boolean lacksRows(PeerId node) {
        return isFull()
                && hasHashed(node)
                && !hasAllDigests(node)
                && digests.values().stream()
                        .anyMatch(all -> !all.containsKey(node)
                                && all.values().stream().anyMatch(it -> it.contents() == Contents.ROWS));
    }

    boolean hasMajorityHashed() {
        return isMajority(voters.stream().filter(this::hasAllDigests));
    }

    /** Returns whether this comparison leaves out the state machine or an observer of an earlier difference. */
    boolean omits(Difference earlier, Set<PeerId> observers) {
        return atStart
                && (!earlier.ownDigest()
                        || earlier.sides().stream()
                                .flatMap(List::stream)
                                .anyMatch(node -> observers.contains(node) && !hasReported(node)));
    }

    private boolean isMostCommonVersion(Subject subject) {
        return digests.entrySet().stream()
                .filter(entry -> entry.getKey().id == subject.id)
                .max(Comparator.comparingInt(entry -> entry.getValue().size()))
                .orElseThrow()
                .getKey()
                .equals(subject);
    }

    Verdict verdict(PeerId node) {
        if (isOutvoted(node)) {
            return Verdict.OUTVOTED;
        }
        if (matchesMajority(node)) {
            return isInMinority(node) ? Verdict.SNAPSHOT_DIFFERS : Verdict.CONFIRMED;
        }
        if (isDisputed(node)) {
            return Verdict.DISPUTED;
        }
        return isInService(node) && !isInMinority(node) && !lacksRows(node) ? Verdict.UNDISPUTED : Verdict.DOUBTFUL;
    }

    /** Returns the verdicts on the nodes that have reported. */
    Map<PeerId, Verdict> verdicts() {
        Map<PeerId, Verdict> verdicts = new TreeMap<>();
        reports.keySet().forEach(node -> verdicts.put(node, verdict(node)));
        return verdicts;
    }

    private boolean isOutvoted(PeerId node) {
        return ownDigests(node)
                .anyMatch(all -> sides(all).stream()
                        .anyMatch(side -> isMajority(side.stream()
                                .filter(this::isInService)
                                .filter(other -> contradicts(all, node, other)))));
    }

    /** Returns whether the serving voters share a digest that contradicts the starting node's. */
    private boolean isDisputed(PeerId node) {
        Reported report = reports.get(node);
        return report != null
                && report.starting()
                && ownDigests(node).anyMatch(all -> {
                    List<PeerId> serving =
                            all.keySet().stream().filter(this::isServingVoter).toList();
                    return sides(all).stream().anyMatch(side -> side.containsAll(serving))
                            && !serving.isEmpty()
                            && !differsOnEveryVoter(all)
                            && serving.stream().allMatch(other -> contradicts(all, node, other));
                });
    }

    /** Returns whether three or more voters have all reported, and no two agree. No majority can then decide a dispute. */
    private boolean differsOnEveryVoter(Map<PeerId, Digest> all) {
        return voters.size() >= 3
                && sides(all).stream().filter(side -> votersIn(side) == 1).count() == voters.size();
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
                && (!confirming || own.snapshotHash() != theirs.snapshotHash());
    }

    /** Returns whether each of the node's own digests is that of a majority, or of all voters. */
    private boolean matchesMajority(PeerId node) {
        return hasAllDigests(node)
                && ownDigests(node)
                        .allMatch(all -> sides(all).stream()
                                .filter(side -> side.contains(node))
                                .anyMatch(side -> side.containsAll(voters)
                                        || isMajority(side.stream().filter(this::isInService))));
    }

    /**
     * Returns whether the node is on a side that has fewer voters in service than another. In a tie of own digests, a side
     * loses if fewer of its voters serve, or else if it has the state of a suspended node.
     */
    private boolean isInMinority(PeerId node) {
        Comparator<List<PeerId>> byVoters = Comparator.comparingLong(this::votersIn);
        Comparator<List<PeerId>> byStanding = byVoters.thenComparingLong(
                        side -> side.stream().filter(this::isServingVoter).count())
                .thenComparing(side -> side.stream().allMatch(this::isInService));
        return digests.entrySet().stream()
                        .anyMatch(entry -> loses(
                                node, sides(entry.getValue()), entry.getKey().version() == 0 ? byVoters : byStanding))
                || rowDifferences().stream().anyMatch(rows -> loses(node, rows.sides(), byVoters));
    }

    private static boolean loses(PeerId node, List<List<PeerId>> sides, Comparator<List<PeerId>> order) {
        List<PeerId> best = Collections.max(sides, order);
        return sides.stream().anyMatch(side -> side.contains(node) && order.compare(side, best) < 0);
    }

    private long votersIn(List<PeerId> side) {
        return side.stream().filter(voters::contains).filter(this::isInService).count();
    }

    private boolean isServingVoter(PeerId node) {
        return voters.contains(node)
                && isInService(node)
                && !Objects.requireNonNull(reports.get(node)).starting();
    }

    private Stream<Map<PeerId, Digest>> ownDigests(PeerId node) {
        return digests.entrySet().stream()
                .filter(entry -> entry.getKey().version > 0)
                .map(Map.Entry::getValue)
                .filter(all -> all.containsKey(node));
    }

    private boolean hasAllDigests(PeerId node) {
        Reported report = reports.get(node);
        return report != null
                && report.digests()
                        == digests.values().stream()
                                .filter(all -> all.containsKey(node))
                                .count();
    }

    /** A diverged node has no say, so a copy of its state cannot turn it into a majority. */
    private boolean isInService(PeerId node) {
        Reported report = reports.get(node);
        return report != null && !report.diverged();
    }

    private boolean isMajority(Stream<PeerId> nodes) {
        return nodes.filter(voters::contains).count() > voters.size() / 2;
    }

    private static List<List<PeerId>> sides(Map<PeerId, Digest> all) {
        return sides(all, Digest::hash);
    }

    private static List<List<PeerId>> sides(Map<PeerId, Digest> all, ToLongFunction<Digest> hash) {
        Map<Long, List<PeerId>> sides = new LinkedHashMap<>();
        all.forEach((node, digest) -> sides.computeIfAbsent(hash.applyAsLong(digest), any -> new ArrayList<>())
                .add(node));
        return List.copyOf(sides.values());
    }
}
