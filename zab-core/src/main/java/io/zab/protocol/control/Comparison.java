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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The digests at one log position, and what follows from them. Not thread-safe. */
final class Comparison {
    private record Subject(int id, String mount, int version) {}

    private record Replica(int mount, PeerId node) {}

    final Zxid position;
    final boolean confirming;
    final boolean forced;
    final boolean atStart;
    final boolean routine;
    private final Set<PeerId> voters;
    private final Map<Subject, Map<PeerId, Digest>> digests = new LinkedHashMap<>();
    private final Map<PeerId, Reported> reports = new TreeMap<>();

    /** The last earlier position at which a replica agreed with a majority, or with all others. */
    private final Map<Replica, Zxid> agreed = new LinkedHashMap<>();

    /** Like {@link #agreed}, for the scans of a database. */
    private final Map<Replica, Zxid> rowsAgreed = new LinkedHashMap<>();

    /** The pairs of a node and a voter whose checksums of a scanned state have differed for equal rows, and so prove nothing. */
    private final Set<List<PeerId>> excused = new LinkedHashSet<>();

    private List<Difference> earlierRows = List.of();
    private Set<PeerId> knownOlderVoters = Collections.emptySet();

    Comparison(Zxid position, Compare compare, Set<PeerId> voters) {
        this.position = position;
        this.confirming = compare.confirming();
        this.forced = compare.forced();
        this.atStart = compare.atStart();
        this.routine = compare.routine();
        this.voters = voters;
    }

    Comparison next(Zxid at, Compare compare, Set<PeerId> nextVoters) {
        Comparison next = new Comparison(at, compare, nextVoters);
        next.earlierRows = rowDifferences();
        next.knownOlderVoters = olderVoters();
        next.excused.addAll(excused);
        next.excused.removeIf(pair -> !atStart && !nextVoters.contains(pair.get(0)) && !hasReported(pair.get(0)));
        digests.values().stream().filter(Comparison::isScanned).forEach(all -> excuse(all, next.excused));
        next.agreed.putAll(agreed);
        next.rowsAgreed.putAll(rowsAgreed);
        for (Map<Replica, Zxid> each : List.of(next.agreed, next.rowsAgreed)) {
            each.keySet()
                    .removeIf(replica -> !atStart && !nextVoters.contains(replica.node) && !hasReported(replica.node));
        }
        digests.forEach((subject, all) -> {
            if (confirming || !isScanned(all)) {
                recordAgreement(next.agreed, subject.id, sides(all));
            }
            if (isFull()) {
                recordAgreement(next.rowsAgreed, subject.id, sides(rowsOf(subject, all), Digest::snapshotHash));
            }
        });
        return next;
    }

    private void excuse(Map<PeerId, Digest> all, Set<List<PeerId>> pairs) {
        all.forEach((node, own) -> all.forEach((other, theirs) -> {
            if (own.hash() == theirs.hash()) {
                pairs.remove(List.of(node, other));
            } else if (confirming && voters.contains(other) && own.snapshotHash() == theirs.snapshotHash()) {
                pairs.add(List.of(node, other));
            }
        }));
    }

    private void recordAgreement(Map<Replica, Zxid> positions, int mount, List<List<PeerId>> sides) {
        for (List<PeerId> side : sides) {
            if (isMajority(side.stream().filter(this::isInService)) || (side.size() > 1 && sides.size() == 1)) {
                side.forEach(node -> positions.put(new Replica(mount, node), position));
            }
        }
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
                .filter(entry -> confirming || !isScanned(entry.getValue()))
                .filter(entry -> sides(entry.getValue()).stream().anyMatch(side -> side.containsAll(voters)))
                .map(entry -> entry.getKey().id);
    }

    Zxid votersAgreedAt(int mount) {
        return agreedAt(agreed, mount, voters).reduce(Zxid::min).orElse(Zxid.NONE);
    }

    private static Stream<Zxid> agreedAt(Map<Replica, Zxid> positions, int mount, Collection<PeerId> nodes) {
        return nodes.stream().map(node -> positions.getOrDefault(new Replica(mount, node), Zxid.NONE));
    }

    private @Nullable Zxid lastAgreed(Map<Replica, Zxid> positions, int mount, List<List<PeerId>> sides) {
        Zxid last = sides.stream()
                .map(side -> agreedAt(positions, mount, side).reduce(Zxid.NONE, Zxid::max))
                .reduce(position, Zxid::min);
        return last.equals(Zxid.NONE) ? null : last;
    }

    ReplicaComparison result(Set<PeerId> observers) {
        Set<PeerId> checked = new TreeSet<>(reports.keySet());
        checked.removeIf(node -> !hasAllDigests(node) || (voters.contains(node) && lacksDatabase(node)));
        List<Difference> differences = new ArrayList<>();
        digests.forEach((subject, all) -> {
            List<List<PeerId>> sides = sides(all);
            if (sides.size() > 1 && !isScanned(all)) {
                differences.add(new Difference(
                        subject.mount, sides, lastAgreed(agreed, subject.id, sides), subject.version > 0));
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

    /** Returns whether this is a routine scan for which some node had no time. */
    boolean wasGivenUp() {
        return routine && voters.stream().anyMatch(voter -> hasReported(voter) && !hasHashed(voter));
    }

    /** Returns whether the node has reported, and has not failed to hash this mount. */
    boolean hasFinished(PeerId node, int mount) {
        return hasAllDigests(node)
                || (hasHashed(node) && scansOf(node, mount).findAny().isPresent());
    }

    /** Returns whether a voter runs 0.8.0 or older, which might leave service over a routine scan although it is right. */
    boolean hasOlderVoter() {
        return !olderVoters().isEmpty();
    }

    private Set<PeerId> olderVoters() {
        Set<PeerId> older = new TreeSet<>(knownOlderVoters);
        digests.values().stream()
                .filter(Comparison::isScanned)
                .forEach(all -> all.forEach((node, digest) -> {
                    if (digest.contents() == Contents.SCANNED) {
                        older.remove(node);
                    } else {
                        older.add(node);
                    }
                }));
        older.retainAll(voters);
        return older;
    }

    boolean lacksScanAtStart() {
        return atStart && !confirming && hasScannedState() && !hasOlderVoter();
    }

    private boolean hasScannedState() {
        return digests.values().stream().anyMatch(Comparison::isScanned);
    }

    private static boolean isScanned(Map<PeerId, Digest> all) {
        return all.values().stream().anyMatch(it -> it.contents() == Contents.SCANNED);
    }

    List<Difference> earlierRows() {
        return earlierRows;
    }

    /** Returns the differences between databases that the digests do not report. Only a scan changes them (rule C12). */
    List<Difference> rowDifferences() {
        if (!isFull() && !(confirming && hasScannedState())) {
            return earlierRows;
        }
        List<Difference> differences = new ArrayList<>();
        digests.forEach((subject, all) -> {
            Map<PeerId, Digest> rows = rowsOf(subject, all);
            List<List<PeerId>> sides = sides(rows, Digest::snapshotHash);
            if (isScanned(all) && sides.size() > 1) {
                differences.add(new Difference(
                        subject.mount,
                        sides,
                        lastAgreed(agreed, subject.id, sides),
                        sides(rows, Digest::hash).size() > 1));
            } else if (equalSides(rows).size() > sides(rows).size()) {
                differences.add(new Difference(subject.mount, sides, lastAgreed(rowsAgreed, subject.id, sides), false));
            }
        });
        earlierRows.forEach(earlier -> keepUnscanned(earlier, differences));
        return differences;
    }

    /** Keeps the nodes of an earlier difference that this scan has missed. Any node of the largest side stands for that side. */
    private void keepUnscanned(Difference earlier, List<Difference> differences) {
        Map<PeerId, Digest> scanned = new TreeMap<>();
        digests.forEach((subject, all) -> {
            if (subject.mount.equals(earlier.mount())) {
                scanned.putAll(all);
            }
        });
        List<PeerId> largest = Collections.max(earlier.sides(), Comparator.comparingInt(List::size));
        List<List<PeerId>> missed = earlier.sides().stream()
                .filter(side -> !side.equals(largest) || side.stream().noneMatch(scanned::containsKey))
                .map(side -> side.stream()
                        .filter(node ->
                                !scanned.containsKey(node) && (atStart || voters.contains(node) || hasReported(node)))
                        .toList())
                .filter(side -> !side.isEmpty())
                .toList();
        List<List<PeerId>> sides = new ArrayList<>(sides(scanned, Digest::snapshotHash));
        sides.addAll(missed);
        if (!missed.isEmpty() && sides.size() > 1) {
            differences.removeIf(found -> found.mount().equals(earlier.mount()));
            differences.add(new Difference(earlier.mount(), sides, earlier.lastAgreed(), earlier.ownDigest()));
        }
    }

    /** Returns whether others have reported a database of which the node has no digest. */
    boolean lacksDatabase(PeerId node) {
        return digests.entrySet().stream()
                .filter(entry -> isMostCommonVersion(entry.getKey()))
                .map(Map.Entry::getValue)
                .anyMatch(all -> !all.containsKey(node)
                        && all.values().stream().anyMatch(it -> it.contents().areRows()));
    }

    /** Returns whether a majority shares other rows than the node's, or {@code before} if this comparison does not show it. */
    boolean hasOtherRows(PeerId node, boolean before) {
        for (var entry : digests.entrySet()) {
            Map<PeerId, Digest> all = entry.getValue();
            Digest own = all.get(node);
            if (own != null && own.contents().areRows() && (own.version() == 0 || isFull())) {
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
        return subject.version > 0
                        && rows.values().stream().anyMatch(it -> it.contents().areRows())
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
                                && all.values().stream()
                                        .anyMatch(it -> it.contents().areRows()));
    }

    boolean hasMajorityReported() {
        return isMajority(reports.keySet().stream());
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

    /** Returns why the verdict on a node that has reported allows no copy, as the predicate of a sentence. */
    String objectionTo(PeerId node) {
        if (!isInService(node)) {
            return "is out of service";
        }
        return lacksRows(node) ? "cannot read its rows" : "is in the minority";
    }

    /** Returns the verdicts on the nodes that have reported. */
    Map<PeerId, Verdict> verdicts() {
        Map<PeerId, Verdict> verdicts = new TreeMap<>();
        reports.keySet().forEach(node -> verdicts.put(node, verdict(node)));
        return verdicts;
    }

    private boolean isOutvoted(PeerId node) {
        return ownDigests(node)
                .anyMatch(all -> equalSides(all).stream()
                        .anyMatch(side -> isMajority(side.stream()
                                .filter(this::isInService)
                                .filter(other -> contradicts(all, node, other)))));
    }

    /** Returns whether the serving voters share a digest that contradicts the starting node's. */
    private boolean isDisputed(PeerId node) {
        Reported report = reports.get(node);
        return report != null && report.starting() && ownDigests(node).anyMatch(all -> disputes(all, node));
    }

    private boolean disputes(Map<PeerId, Digest> all, PeerId node) {
        List<PeerId> serving =
                all.keySet().stream().filter(this::isServingVoter).toList();
        return equalSides(all).stream().anyMatch(side -> side.containsAll(serving))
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

    private Stream<Map<PeerId, Digest>> scansOf(PeerId node, int mount) {
        return ownDigests(node)
                .filter(all ->
                        confirming && Objects.requireNonNull(all.get(node)).id() == mount);
    }

    /** Returns whether three or more voters have all reported, and no two agree. No majority can then decide a dispute. */
    private boolean differsOnEveryVoter(Map<PeerId, Digest> all) {
        return voters.size() >= 3
                && equalSides(all).stream().filter(side -> votersIn(side) == 1).count() == voters.size();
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
                && !(isScanned(all) && excused.contains(List.of(node, other)))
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
                                node,
                                equalSides(entry.getValue()),
                                entry.getKey().version() == 0 ? byVoters : byStanding))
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

    /** Groups the nodes by their digests, or by their rows if only those count. */
    private List<List<PeerId>> sides(Map<PeerId, Digest> all) {
        return sides(all, confirming && isScanned(all) ? Digest::snapshotHash : Digest::hash);
    }

    /** Also separates nodes whose rows are known to differ, because those are no majority against another (rule C4). */
    private List<List<PeerId>> equalSides(Map<PeerId, Digest> all) {
        boolean rows = confirming
                && all.values().stream().anyMatch(it -> it.contents().areRows())
                && all.values().stream().noneMatch(it -> it.contents() == Contents.UNORDERED);
        return rows && !isScanned(all) ? sides(all, it -> List.of(it.hash(), it.snapshotHash())) : sides(all);
    }

    private static List<List<PeerId>> sides(Map<PeerId, Digest> all, Function<Digest, Object> hash) {
        Map<Object, List<PeerId>> sides = new LinkedHashMap<>();
        all.forEach((node, digest) -> sides.computeIfAbsent(hash.apply(digest), any -> new ArrayList<>())
                .add(node));
        return List.copyOf(sides.values());
    }
}
