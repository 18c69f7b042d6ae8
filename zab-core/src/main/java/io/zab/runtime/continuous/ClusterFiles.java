package io.zab.runtime.continuous;

import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.FormationId;
import io.zab.message.Place;
import io.zab.message.SnapshotHeader;
import io.zab.runtime.continuous.FolderListing.Base;
import io.zab.storage.BackupFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The full backups and log files of one cluster. All nodes copy the same committed log, so the files of one fill the gaps of another.
 * It reads only the files that an answer needs. Not thread-safe.
 */
public final class ClusterFiles {
    /** The backup directory has a folder for each cluster, and that has one for each node. Copies may be nested further. */
    private static final int DEPTH = 6;

    private final Path folder;
    private final FormationId cluster;
    private final List<Base> bases;
    private final List<LogFile> logs;

    /** Each node's files by their starts. A file supersedes the earlier ones that do not start before it. */
    private final Map<String, NavigableMap<Zxid, LogFile>> series = new TreeMap<>();

    private final Map<Path, Boolean> intact = new HashMap<>();
    private final SortedMap<Path, String> damaged;

    /** The highest zxid that the files read so far prove to have been committed. */
    private Zxid known = Zxid.NONE;

    private ClusterFiles(Path folder, FormationId cluster, FolderListing listing) {
        this.folder = folder;
        this.cluster = cluster;
        this.bases = listing.bases.stream()
                .filter(base -> base.cluster().equals(cluster))
                .toList();
        this.logs = listing.logs.stream()
                .filter(file -> file.cluster().equals(cluster))
                .toList();
        this.damaged = new TreeMap<>(listing.unreadable);
        for (LogFile file : logs) {
            var own = series.computeIfAbsent(file.name().series(), _ -> new TreeMap<>());
            own.tailMap(file.start().zxid()).clear();
            own.put(file.start().zxid(), file);
        }
        series.values().forEach(own -> known = Zxid.max(known, own.lastKey()));
        for (Base base : bases) {
            Zxid hidden = listing.hidden.getOrDefault(base.file().getParent(), Zxid.NONE);
            known = Zxid.max(known, Zxid.max(base.header().zxid(), hidden));
        }
    }

    /** Returns whether a folder holds any backup or log file, intact or not. */
    public static boolean hasAny(Path folder) throws IOException {
        FolderListing listing = new FolderListing(folder, DEPTH);
        return !(listing.bases.isEmpty() && listing.logs.isEmpty() && listing.unreadable.isEmpty());
    }

    /** Returns the files of each cluster below a folder. */
    public static List<ClusterFiles> all(Path folder) throws IOException {
        return all(folder, new FolderListing(folder, DEPTH));
    }

    private static List<ClusterFiles> all(Path folder, FolderListing listing) {
        return Stream.concat(
                        listing.bases.stream().map(Base::cluster),
                        listing.logs.stream().map(LogFile::cluster))
                .distinct()
                .sorted()
                .map(cluster -> new ClusterFiles(folder, cluster, listing))
                .toList();
    }

    /** Returns the files of a backup's cluster in the same folder, or null if none of them is a log file. */
    public static @Nullable ClusterFiles beside(Path file, SnapshotHeader header) throws IOException {
        Path folder = file.toAbsolutePath().resolveSibling("");
        if (FolderListing.entries(folder).stream().allMatch(entry -> LogFile.Name.parse(entry) == null)) {
            return null;
        }
        ClusterFiles files = ofNode(folder, new Base(file, header).cluster());
        return files.logs.isEmpty() ? null : files;
    }

    /** Returns one cluster's files in one node's folder. */
    static ClusterFiles ofNode(Path folder, FormationId cluster) throws IOException {
        return new ClusterFiles(folder, cluster, new FolderListing(folder, 0));
    }

    /** @throws ZabException unless the folder has the files of only one cluster, or is named after one */
    public static ClusterFiles of(Path folder) throws IOException {
        FolderListing listing = new FolderListing(folder, DEPTH);
        List<ClusterFiles> all = all(folder, listing);
        if (all.isEmpty()) {
            throw new ZabException(folder
                    + " is a directory with no intact backup named *.backup. Check the path and the mount, or give the path of the backup in it"
                    + sentences(listing.unreadable.values()));
        }
        String name = String.valueOf(folder.toAbsolutePath().normalize().getFileName());
        return all.stream()
                .filter(each -> all.size() == 1 || name.endsWith(each.clusterId()))
                .findFirst()
                .orElseThrow(() -> new ZabException(folder + " holds backups of " + all.size()
                        + " clusters, whose files never mix. Give the folder of one: "
                        + all.stream().map(ClusterFiles::describePlace).collect(Collectors.joining(", "))));
    }

    private String describePlace() {
        return home() + " (cluster " + cluster + ")";
    }

    public String clusterId() {
        return cluster.toString();
    }

    /** Returns the folder to read this cluster from: the one that is named after it, or else the deepest with all its files. */
    public Path home() {
        List<Path> files = Stream.concat(
                        bases.stream().map(Base::file), logs.stream().map(LogFile::path))
                .toList();
        Path deepest = null;
        for (Path parent = files.getFirst().getParent(); parent != null; parent = parent.getParent()) {
            Path candidate = parent;
            if (files.stream().allMatch(file -> file.startsWith(candidate))) {
                if (candidate.toString().endsWith(clusterId())) {
                    return candidate;
                }
                deepest = deepest == null ? candidate : deepest;
            }
        }
        return deepest == null ? folder : deepest;
    }

    public int logFileCount() {
        return logs.size();
    }

    /** Returns the unusable files that have been met so far, each with a sentence that names it. */
    public SortedMap<Path, String> damaged() {
        return damaged;
    }

    /**
     * Returns the shortest way to a moment.
     *
     * @throws ZabException if the files do not cover it; the message says what they cover
     */
    public Period reach(Moment moment) {
        Period period = moment instanceof Moment.End ? furthest() : find(moment, _ -> true);
        if (period == null) {
            throw refusal("do not cover " + moment, moment instanceof Moment.AtTime);
        }
        if (moment instanceof Moment.End && describeGap(period) != null) {
            throw refusal("cannot be read to their end, because records after " + period.end() + " are missing", false);
        }
        return period;
    }

    /** Like {@code reach(END)}, but ends at a gap that no intact backup follows. */
    public Period furthest() {
        Period period = find(Moment.END, _ -> true);
        if (period == null) {
            throw refusal("cannot be read", false);
        }
        return period;
    }

    /** Returns a sentence if the files prove that the cluster went on after the {@link #furthest} period, or else null. */
    public @Nullable String describeGap(Period furthest) {
        return known.isAfter(furthest.end().zxid())
                ? "The cluster reached at least " + known + ", but the records after "
                        + furthest.end().zxid() + " are missing or corrupt, and no intact backup follows them"
                : null;
    }

    /** Starts at the newest intact backup that is usable and not later than the moment. */
    @Nullable
    Period find(Moment moment, Predicate<Place> usable) {
        Zxid limit = latestStartFor(moment);
        for (Base base : bases.reversed()) {
            if (!base.header().zxid().isAfter(limit)
                    && usable.test(base.header().place())
                    && isIntact(base)) {
                LogWalk walk = new LogWalk(this, base, moment);
                if (walk.startsInTime()) {
                    return walk.hasReachedTarget() ? walk.period() : null;
                }
            }
        }
        return null;
    }

    /** Leaders' clocks differ, so a backup with an earlier time may follow a record with a later one. */
    private Zxid latestStartFor(Moment moment) {
        Zxid unlimited = new Zxid(Long.MAX_VALUE);
        return switch (moment) {
            case Moment.End _ -> unlimited;
            case Moment.AtZxid(Zxid zxid) -> zxid;
            case Moment.AtTime time ->
                logs.stream()
                        .map(LogFile::start)
                        .filter(start -> start.millis() != 0 && time.isBefore(start.millis()))
                        .map(start -> new Zxid(Math.max(0, start.zxid().value() - 1)))
                        .reduce(unlimited, Zxid::min);
        };
    }

    /** Returns all that the files cover up to a record, oldest first, in periods that are as long as possible. */
    public List<Period> periodsUpTo(Zxid end) {
        List<Period> periods = new ArrayList<>();
        for (Base base : bases) {
            Zxid start = base.header().zxid();
            if (!start.isAfter(end)
                    && (periods.isEmpty()
                            || start.isAfter(periods.getLast().end().zxid()))
                    && isIntact(base)) {
                periods.add(new LogWalk(this, base, new Moment.AtZxid(end)).period());
            }
        }
        return periods;
    }

    public List<Period> periods() {
        return periodsUpTo(new Zxid(Long.MAX_VALUE));
    }

    /** Reads every log file, so that {@link #damaged} names all corrupt ones. */
    public void verifyLogs() {
        logs.forEach(this::readToEnd);
    }

    /** Returns the last record that any of the files holds, whether or not it can be reached. */
    public Zxid lastKnown() {
        series.values().forEach(own -> readToEnd(own.lastEntry().getValue()));
        return known;
    }

    private void readToEnd(LogFile file) {
        boolean current = isCurrent(file);
        try (LogReader reader = new LogReader(file)) {
            for (Batch batch = reader.next(); batch != null; batch = reader.next()) {
                known = current ? Zxid.max(known, batch.last()) : known;
            }
            report(file.path(), reader.damage());
        } catch (IOException e) {
            report(file.path(), e);
        }
    }

    private boolean isCurrent(LogFile file) {
        var own = Objects.requireNonNull(series.get(file.name().series()));
        return file.equals(own.get(file.start().zxid()));
    }

    /** Returns the untried file that starts closest before a position or at it. Only one file of each node can continue from there. */
    @Nullable
    LogFile candidate(Zxid position, Set<LogFile> tried) {
        return series.values().stream()
                .flatMap(own -> Stream.ofNullable(own.floorEntry(position)))
                .map(Map.Entry::getValue)
                .filter(file -> !tried.contains(file))
                .max(Comparator.comparing(file -> file.start().zxid()))
                .orElse(null);
    }

    private boolean isIntact(Base base) {
        return intact.computeIfAbsent(base.file(), file -> {
            try (BackupFile _ = BackupFile.open(file)) {
                return true;
            } catch (ZabException e) {
                if (Files.exists(file)) {
                    damaged.put(file, String.valueOf(e.getMessage()));
                }
            } catch (IOException e) {
                report(file, e);
            }
            return false;
        });
    }

    void report(Path file, LogReader.@Nullable Damage damage) {
        if (damage != null) {
            damaged.put(file, damage.description());
            known = Zxid.max(known, damage.later());
        }
    }

    void report(Path file, IOException e) {
        if (!(e instanceof NoSuchFileException)) { // A running node has just deleted it.
            damaged.put(file, FolderListing.describe(file, e));
        }
    }

    private ZabException refusal(String problem, boolean ofTime) {
        List<Period> periods = periods();
        String covered = periods.stream().map(Period::toString).collect(Collectors.joining("; "));
        String advice = !ofTime
                ? "Choose a zxid or a time from that"
                : logs.isEmpty()
                        ? "Only log files record times, and a node writes them with zab.backup.continuous=true"
                        : "Choose a zxid or a time from that, or give none for the last record";
        return new ZabException("The backups in " + folder + " " + problem + ". "
                + (periods.isEmpty() ? "No full backup is intact" : "They cover " + covered + ". " + advice)
                + sentences(damaged.values()));
    }

    private static String sentences(Collection<String> all) {
        return all.stream().map(sentence -> ". " + sentence).collect(Collectors.joining());
    }
}
