package io.zab.embedded.internal.backup;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import io.zab.PeerAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One series of backups, named {@code NUMBER-TIME-NODE.backup}. The number orders them, because the clock may jump.
 * Observers that write at the same time choose the same number, and their files count as one backup.
 *
 * @param shared whether other running nodes write here too
 */
record BackupFolder(Path path, boolean shared) {
    private static final Pattern NAME = Pattern.compile("(\\d{8,18})-(\\d{8}T\\d{6}Z)-\\d+\\.backup");
    private static final String PEERS = ".peers";
    private static final Pattern NO_ADDRESS = Pattern.compile("(0\\.0\\.0\\.0|\\[[0:]+]):\\d+|standalone:1");
    private static final Pattern PARTIAL = Pattern.compile("\\.zab-backup-\\d+\\.tmp");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Duration ABANDONED_AFTER = Duration.ofMinutes(10);

    record Backup(Path file, long number, Instant time) {}

    Optional<Backup> newest() throws IOException {
        return newestFirst().stream().findFirst();
    }

    /** Goes by the names alone, because a file whose attributes cannot be read may still be a backup. */
    boolean hasBackups() throws IOException {
        return entries(path).stream().flatMap(BackupFolder::parse).findAny().isPresent();
    }

    /** Returns the addresses of the cluster that wrote here, if it has recorded any. */
    List<String> addresses() throws IOException {
        try {
            return new String(Files.readAllBytes(path.resolve(PEERS)), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }

    /** Records the cluster's addresses, which a backup does not hold. */
    void recordAddresses(Collection<PeerAddress> peers) throws IOException {
        List<String> current = comparable(peers);
        if (!current.isEmpty() && !current.equals(addresses())) {
            Files.write(path.resolve(PEERS), current, CREATE, TRUNCATE_EXISTING, SYNC);
        }
    }

    /** Returns each address as it is recorded. A wildcard and a standalone node's placeholder identify no cluster. */
    static List<String> comparable(Collection<PeerAddress> peers) {
        return peers.stream()
                .map(peer -> peer.hostAndPort().toLowerCase(Locale.ROOT))
                .filter(address -> !NO_ADDRESS.matcher(address).matches())
                .toList();
    }

    /** Lists a directory. Only its absence counts as empty: any other error may hide backups. */
    static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.sorted().toList();
        } catch (NoSuchFileException | NotDirectoryException _) {
            return List.of();
        }
    }

    Path file(long number, Instant time, int node) {
        return path.resolve(String.format(Locale.ROOT, "%08d-%s-%d.backup", number, TIME.format(time), node));
    }

    /** Deletes the partial files that a killed process left. */
    void deletePartialFiles(Instant now) throws IOException {
        for (Path file : files()) {
            if (PARTIAL.matcher(String.valueOf(file.getFileName())).matches()
                    && (!shared
                            || file.toFile().lastModified()
                                    < now.minus(ABANDONED_AFTER).toEpochMilli())) {
                Files.deleteIfExists(file);
            }
        }
    }

    void retainNewest(int keep) throws IOException {
        retain(keep, _ -> false);
    }

    /** Keeps the newest backups, and any other whose time is wanted. */
    void retain(int keep, Predicate<Instant> wanted) throws IOException {
        List<Backup> backups = newestFirst();
        long oldestKept = backups.stream()
                .mapToLong(Backup::number)
                .distinct()
                .limit(keep)
                .min()
                .orElse(0);
        for (Backup backup : backups) {
            if (backup.number() < oldestKept && !wanted.test(backup.time())) {
                Files.deleteIfExists(backup.file());
            }
        }
    }

    private List<Backup> newestFirst() throws IOException {
        return files().stream()
                .flatMap(BackupFolder::parse)
                .sorted(Comparator.comparingLong(Backup::number).reversed())
                .toList();
    }

    private static Stream<Backup> parse(Path file) {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        try {
            return name.matches()
                    ? Stream.of(
                            new Backup(file, Long.parseLong(name.group(1)), TIME.parse(name.group(2), Instant::from)))
                    : Stream.empty();
        } catch (DateTimeParseException _) {
            return Stream.empty();
        }
    }

    private List<Path> files() throws IOException {
        return entries(path).stream()
                .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                .toList();
    }
}
