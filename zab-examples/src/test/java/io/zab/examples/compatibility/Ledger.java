package io.zab.examples.compatibility;

import io.zab.NodeClosedException;
import io.zab.Replicated;
import io.zab.ZabException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * The load on a record. Each update reads a counter that all nodes write, and adds one entry under its next number. So a lost
 * update leaves no entry, and a repeated one leaves two. Once an update has completed, it appends {@code NUMBER NAME ID} to a shared file.
 *
 * <p>A second update moves a window of numbers. It reads the window only by ranges, and deletes its start as a range.
 */
final class Ledger {
    static final int WINDOW_MAX = 12;

    record Entry(UUID id, Instant time, List<String> authors) {}

    record Books(Map<String, Long> counters, NavigableMap<Long, Entry> entries, NavigableMap<Long, Long> window) {
        long add(UUID id, String author) {
            long number = counters.merge("entries", 1L, Long::sum);
            entries.put(number, new Entry(id, Instant.now(), List.of(author)));
            return number;
        }

        /** Each number's value is the window's size before it was added, so a stale read of a range leaves a trace. */
        void moveWindow() {
            long next = window.isEmpty() ? 0 : window.lastKey() + 1;
            window.put(next, (long) window.size());
            if (window.size() == WINDOW_MAX) {
                window.headMap(next - 1).clear();
            }
        }

        boolean hasSerialWindow() {
            Books serial = new Books(Map.of(), new TreeMap<>(), new TreeMap<>());
            for (long left = window.isEmpty() ? 0 : window.lastKey() + 1; left > 0; left--) {
                serial.moveWindow();
            }
            return serial.window.equals(window);
        }
    }

    final Replicated<Books> books = Replicated.of(1, "books", Books.class);

    private final String name;
    private final Path acknowledged;
    private volatile boolean running;
    private CompletableFuture<Void> updates = CompletableFuture.completedFuture(null);

    Ledger(String name, Path acknowledged) {
        this.name = name;
        this.acknowledged = acknowledged;
    }

    boolean start() {
        running = true;
        updates = CompletableFuture.runAsync(
                () -> {
                    while (running) {
                        tryUpdate();
                    }
                },
                Thread::startVirtualThread);
        return true;
    }

    boolean stop() {
        running = false;
        updates.join();
        return true;
    }

    boolean tryUpdate() {
        UUID id = UUID.randomUUID();
        try {
            long number = books.update(all -> all.add(id, name)).join();
            Files.writeString(acknowledged, number + " " + name + " " + id + "\n", StandardOpenOption.APPEND);
            books.execute(Books::moveWindow).join();
            return true;
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof ZabException)) {
                throw e;
            }
            System.err.println("An update failed: " + e);
            if (e.getCause() instanceof NodeClosedException) {
                running = false;
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns {@code complete}, or how the record differs from the completed updates. */
    String audit() throws IOException {
        List<String> completed = Files.readAllLines(acknowledged);
        Books all = books.read().join();
        for (String line : completed) {
            String[] words = line.split(" ");
            Entry entry = all.entries().get(Long.parseLong(words[0]));
            if (entry == null
                    || !entry.id().equals(UUID.fromString(words[2]))
                    || !entry.authors().equals(List.of(words[1]))) {
                return "the update " + line + " has the entry " + entry;
            }
        }
        if (!all.hasSerialWindow()) {
            return "no serial order gives the window " + all.window();
        }
        long ids = all.entries().values().stream().map(Entry::id).distinct().count();
        long counted = all.counters().getOrDefault("entries", 0L);
        return ids == counted && all.entries().size() == counted
                ? "complete"
                : counted + " updates have left " + all.entries().size() + " entries with " + ids + " ids";
    }
}
