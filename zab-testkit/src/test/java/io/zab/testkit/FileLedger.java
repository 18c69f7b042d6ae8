package io.zab.testkit;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.zab.DatabaseFiles;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Transaction;
import io.zab.TypedOnDiskStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** Balances in a file that holds one line per transaction. {@code open} ignores a torn last line. */
final class FileLedger implements TypedOnDiskStateMachine<FileLedger.Deposit, Long> {
    record Deposit(int account, long amount) {}

    enum Variant {
        CORRECT,
        CORRECT_WITH_RENAME,
        CORRECT_WITH_FILES,
        CORRECT_WITHOUT_DIGEST,
        BOOKMARK_AFTER_COMMIT,
        BOOKMARK_IN_SECOND_TRANSACTION,
        BOOKMARK_IN_FIRST_TRANSACTION,
        BOOKMARK_IN_OWN_FILE,
        AUTO_COMMIT,
        CLOSE_COMMITS,
        LIVE_VIEW,
        LIVE_DIGEST,
        LIVE_CONTENTS,
        FILES_WITHOUT_CONTENTS,
        CACHE_NOT_LOADED,
        CACHE_NOT_CLEARED
    }

    /** What the instances of one test have left open, and the folders that they have seen. */
    static final class Usage {
        final AtomicInteger databases = new AtomicInteger();
        final AtomicInteger views = new AtomicInteger();
        final Set<Path> folders = ConcurrentHashMap.newKeySet();
    }

    private static final String BOOKMARK = "bookmark";

    private final Variant variant;
    private final Usage usage;
    private final SortedMap<String, String> pending = new TreeMap<>();
    private final AtomicInteger views = new AtomicInteger();
    private SortedMap<String, String> stored;
    private Path file;
    private long total;

    FileLedger(Variant variant, Usage usage) {
        this.variant = variant;
        this.usage = usage;
    }

    @Override
    public byte[] open(Path folder) throws IOException {
        file = folder.resolve("ledger");
        stored = new TreeMap<>();
        String text = Files.exists(file) ? Files.readString(file) : "";
        String whole = text.substring(0, text.lastIndexOf('\n') + 1);
        Files.writeString(file, whole);
        for (String entry : whole.split("\\s+", -1)) {
            int equals = entry.indexOf('=');
            if (equals > 0) {
                stored.put(entry.substring(0, equals), entry.substring(equals + 1));
            }
        }
        long sum = balances().values().stream().mapToLong(Long::parseLong).sum();
        total = variant == Variant.CACHE_NOT_LOADED ? 0 : variant == Variant.CACHE_NOT_CLEARED ? total + sum : sum;
        usage.databases.incrementAndGet();
        usage.folders.add(folder);
        Path own = folder.resolve(BOOKMARK);
        String bookmark = Files.exists(own) ? Files.readString(own) : stored.get(BOOKMARK);
        return bookmark == null ? null : HexFormat.of().parseHex(bookmark);
    }

    private SortedMap<String, String> balances() {
        return stored.headMap(BOOKMARK);
    }

    @Override
    public Long apply(Deposit deposit, Transaction transaction) {
        String key = String.valueOf(deposit.account());
        long balance = Long.parseLong(pending.getOrDefault(key, stored.getOrDefault(key, "0"))) + deposit.amount();
        pending.put(key, String.valueOf(balance));
        total += deposit.amount();
        if (variant == Variant.AUTO_COMMIT) {
            store(pending);
        }
        return balance;
    }

    @Override
    public void commit(byte[] bookmark) throws IOException {
        String hex = HexFormat.of().formatHex(bookmark);
        switch (variant) {
            case BOOKMARK_AFTER_COMMIT, BOOKMARK_IN_SECOND_TRANSACTION -> store(pending);
            case BOOKMARK_IN_FIRST_TRANSACTION -> store(new TreeMap<>(Map.of(BOOKMARK, hex)));
            case BOOKMARK_IN_OWN_FILE -> Files.writeString(file.resolveSibling(BOOKMARK), hex);
            default -> {}
        }
        if (variant != Variant.BOOKMARK_IN_OWN_FILE) {
            pending.put(BOOKMARK, hex);
        }
        if (variant != Variant.BOOKMARK_AFTER_COMMIT) {
            store(pending);
        }
    }

    private void store(Map<String, String> changes) {
        stored.putAll(changes);
        try {
            if (variant == Variant.CORRECT_WITH_RENAME) {
                Path next = Files.writeString(file.resolveSibling("next"), line(stored));
                Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            } else {
                Files.writeString(file, line(changes), CREATE, APPEND);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        changes.clear();
    }

    private static String line(Map<String, String> entries) {
        return entries.entrySet().stream().map(String::valueOf).collect(Collectors.joining(" ", "", "\n"));
    }

    @Override
    public void sync() {} // These tests lose no power.

    @Override
    public void close() {
        if (views.get() > 0) {
            throw new IllegalStateException("a view is open");
        }
        if (variant == Variant.CLOSE_COMMITS) {
            store(pending);
        }
        pending.clear();
        stored = null;
        usage.databases.decrementAndGet();
    }

    @Override
    public Snapshot snapshot() {
        if (!copiesFiles()) {
            return rows(variant == Variant.LIVE_VIEW);
        }
        return DatabaseFiles.snapshot(file.getParent(), target -> {
            Files.createDirectory(target);
            try (var files = Files.newDirectoryStream(file.getParent())) {
                for (Path each : files) {
                    Files.copy(each, target.resolve(each.getFileName()));
                }
            }
            return DatabaseFiles.Copy.DONE;
        });
    }

    private boolean copiesFiles() {
        return variant == Variant.CORRECT_WITH_FILES || variant == Variant.FILES_WITHOUT_CONTENTS;
    }

    @Override
    public Snapshot replicaContents() {
        return switch (variant) {
            case CORRECT_WITH_FILES -> rows(false);
            case LIVE_CONTENTS -> rows(true);
            default -> null;
        };
    }

    private Snapshot rows(boolean live) {
        Map<String, String> view = live ? balances() : new TreeMap<>(balances());
        views.incrementAndGet();
        usage.views.incrementAndGet();
        return out -> {
            try {
                out.writeInt(view.size());
                for (var entry : view.entrySet()) {
                    out.writeUTF(entry.getKey());
                    out.writeUTF(entry.getValue());
                }
            } finally {
                views.decrementAndGet();
                usage.views.decrementAndGet();
            }
        };
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        if (copiesFiles()) {
            DatabaseFiles.restore(this, file.getParent(), in);
            return;
        }
        for (int left = in.readInt(); left > 0; left--) {
            String key = in.readUTF();
            String balance = in.readUTF();
            pending.put(key, balance);
            total += Long.parseLong(balance);
        }
    }

    @Override
    public StateDigest replicaDigest() {
        long copy = total;
        return variant == Variant.CORRECT_WITHOUT_DIGEST
                ? StateDigest.none()
                : StateDigest.of(1, out -> out.writeLong(variant == Variant.LIVE_DIGEST ? total : copy));
    }

    /** Returns the sum of the committed balances. */
    long storedTotal() {
        return balances().values().stream().mapToLong(Long::parseLong).sum();
    }

    long cachedTotal() {
        return total;
    }
}
