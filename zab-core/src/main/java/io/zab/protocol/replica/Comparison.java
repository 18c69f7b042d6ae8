package io.zab.protocol.replica;

import io.zab.PeerId;
import io.zab.ReplicaComparison;
import io.zab.ReplicaComparison.Difference;
import io.zab.Zxid;
import io.zab.protocol.control.CheckRecord.Contents;
import io.zab.protocol.control.CheckRecord.Digest;
import io.zab.protocol.control.CheckRecord.Reported;
import io.zab.protocol.control.ComparisonKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Collects what the nodes report at one log position, and groups them into sides with equal hashes. {@link Verdicts} decides
 * which side is right. All nodes read the same reports from the log, so they find the same sides. Not thread-safe.
 */
final class Comparison {
    /** One state machine, and the version of its digest. Only digests of the same subject can be compared. */
    record Subject(int id, String mount, int version) {
        /** See {@link Digest#isOwnDigest}. */
        boolean isOwnDigest() {
            return version > 0;
        }
    }

    final Zxid position;
    final ComparisonKind kind;
    final Set<PeerId> voters;
    final ComparisonHistory history;
    final Map<Subject, Map<PeerId, Digest>> digests = new LinkedHashMap<>();
    final Map<PeerId, Reported> reports = new TreeMap<>();

    Comparison(Zxid position, ComparisonKind kind, Set<PeerId> voters) {
        this(position, kind, voters, new ComparisonHistory());
    }

    private Comparison(Zxid position, ComparisonKind kind, Set<PeerId> voters, ComparisonHistory history) {
        this.position = position;
        this.kind = kind;
        this.voters = voters;
        this.history = history;
    }

    Comparison next(Zxid at, ComparisonKind nextKind, Set<PeerId> nextVoters) {
        return new Comparison(at, nextKind, nextVoters, new ComparisonHistory(this, nextVoters));
    }

    void add(PeerId node, Digest digest) {
        if (digest.position().equals(position)) {
            digests.computeIfAbsent(new Subject(digest.id(), digest.mount(), digest.version()), _ -> new TreeMap<>())
                    .put(node, digest);
            history.onDigest(digest, voters);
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
                .filter(entry -> kind.hashesContents() || !isScanned(entry.getValue()))
                .filter(entry -> sides(entry.getValue()).stream().anyMatch(side -> side.containsAll(voters)))
                .map(entry -> entry.getKey().id);
    }

    Zxid votersAgreedAt(int mount) {
        return history.allAgreedAt(mount, voters);
    }

    ReplicaComparison result(Set<PeerId> observers) {
        Set<PeerId> checked = new TreeSet<>(reports.keySet());
        checked.removeIf(node -> !hasAllDigests(node) || (voters.contains(node) && lacksDatabase(node)));
        List<Difference> differences = new ArrayList<>();
        digests.forEach((subject, all) -> {
            List<List<PeerId>> sides = sides(all);
            if (sides.size() > 1 && !isScanned(all)) {
                differences.add(new Difference(
                        subject.mount, sides, history.lastAgreed(subject.id, sides, position), subject.isOwnDigest()));
            }
            if (!isMostCommonVersion(subject)) {
                checked.removeAll(all.keySet());
            }
        });
        differences.addAll(rowDifferences());
        List<PeerId> unchecked = Stream.of(
                        voters, kind.atStart() ? Collections.<PeerId>emptySet() : observers, reports.keySet())
                .flatMap(Set::stream)
                .filter(node -> !checked.contains(node))
                .distinct()
                .sorted()
                .toList();
        return new ReplicaComparison(position, List.copyOf(checked), unchecked, differences);
    }

    /** Returns whether this is a scan for which some node had no time. */
    boolean wasGivenUp() {
        return kind.isScan() && voters.stream().anyMatch(voter -> hasReported(voter) && !hasHashed(voter));
    }

    boolean lacksScanAtStart() {
        return kind.atStart() && !kind.hashesContents() && hasScannedState();
    }

    private boolean hasScannedState() {
        return digests.values().stream().anyMatch(Comparison::isScanned);
    }

    static boolean isScanned(Map<PeerId, Digest> all) {
        return all.values().stream().anyMatch(it -> it.contents() == Contents.SCANNED);
    }

    /** Returns the differences between databases that the digests do not report. Only a scan changes them (rule C12). */
    List<Difference> rowDifferences() {
        if (!kind.coversAll() && !(kind.hashesContents() && hasScannedState())) {
            return history.rowDifferences;
        }
        List<Difference> differences = new ArrayList<>();
        digests.forEach((subject, all) -> {
            Map<PeerId, Digest> rows = rowsOf(subject, all);
            List<List<PeerId>> sides = sides(rows, Digest::contentsHash);
            if (isScanned(all) && sides.size() > 1) {
                differences.add(new Difference(
                        subject.mount,
                        sides,
                        history.lastAgreed(subject.id, sides, position),
                        sides(rows, Digest::hash).size() > 1));
            } else if (equalSides(rows).size() > sides(rows).size()) {
                differences.add(new Difference(
                        subject.mount, sides, history.rowsLastAgreed(subject.id, sides, position), false));
            }
        });
        history.rowDifferences.forEach(earlier -> keepUnscanned(earlier, differences));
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
                        .filter(node -> !scanned.containsKey(node)
                                && (kind.atStart() || voters.contains(node) || hasReported(node)))
                        .toList())
                .filter(side -> !side.isEmpty())
                .toList();
        List<List<PeerId>> sides = new ArrayList<>(sides(scanned, Digest::contentsHash));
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
    boolean rowsDiffer(PeerId node, boolean before) {
        for (var entry : digests.entrySet()) {
            Map<PeerId, Digest> all = entry.getValue();
            Digest own = all.get(node);
            if (own != null && own.contents().areRows() && (!own.isOwnDigest() || kind.coversAll())) {
                var sides = !own.isOwnDigest() ? sides(all) : sides(rowsOf(entry.getKey(), all), Digest::contentsHash);
                return sides.stream()
                        .filter(side -> isMajority(side.stream()))
                        .findAny()
                        .map(majority -> !majority.contains(node))
                        .orElse(before && !all.keySet().containsAll(voters));
            }
        }
        return before;
    }

    /** A stored record may not state its contents, so it is included once another states that this is a database. */
    static Map<PeerId, Digest> rowsOf(Subject subject, Map<PeerId, Digest> all) {
        Map<PeerId, Digest> rows = new TreeMap<>(all);
        rows.values().removeIf(it -> it.contents() == Contents.UNORDERED);
        return subject.isOwnDigest()
                        && rows.values().stream().anyMatch(it -> it.contents().areRows())
                ? rows
                : Collections.emptyMap();
    }

    boolean hasMajorityReported() {
        return isMajority(reports.keySet().stream());
    }

    boolean hasMajorityHashed() {
        return isMajority(voters.stream().filter(this::hasAllDigests));
    }

    /** Returns whether this comparison leaves out the state machine or an observer of an earlier difference. */
    boolean omits(Difference earlier, Set<PeerId> observers) {
        return kind.atStart()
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

    boolean hasAllDigests(PeerId node) {
        Reported report = reports.get(node);
        return report != null
                && report.digests()
                        == digests.values().stream()
                                .filter(all -> all.containsKey(node))
                                .count();
    }

    /** A diverged node has no say, so a copy of its state cannot turn it into a majority. */
    boolean isInService(PeerId node) {
        Reported report = reports.get(node);
        return report != null && !report.diverged();
    }

    boolean isMajority(Stream<PeerId> nodes) {
        return nodes.filter(voters::contains).count() > voters.size() / 2;
    }

    /** Groups the nodes by their digests, or by their rows if only those count. */
    List<List<PeerId>> sides(Map<PeerId, Digest> all) {
        return sides(all, kind.hashesContents() && isScanned(all) ? Digest::contentsHash : Digest::hash);
    }

    /** Also separates nodes whose rows are known to differ, because those are no majority against another (rule C4). */
    List<List<PeerId>> equalSides(Map<PeerId, Digest> all) {
        boolean rows = kind.hashesContents()
                && all.values().stream().anyMatch(it -> it.contents().areRows())
                && all.values().stream().noneMatch(it -> it.contents() == Contents.UNORDERED);
        return rows && !isScanned(all) ? sides(all, it -> List.of(it.hash(), it.contentsHash())) : sides(all);
    }

    static List<List<PeerId>> sides(Map<PeerId, Digest> all, Function<Digest, Object> hash) {
        Map<Object, List<PeerId>> sides = new LinkedHashMap<>();
        all.forEach((node, digest) -> sides.computeIfAbsent(hash.apply(digest), _ -> new ArrayList<>())
                .add(node));
        return List.copyOf(sides.values());
    }
}
