package io.zab.recipes.internal.format.config;

import io.zab.Zxid;
import io.zab.collect.PersistentMap;
import io.zab.recipes.Limits;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.Entry;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The store at one moment. Immutable, so it can be read without the monitor.
 *
 * @param revision every change up to this zxid is included, and no later one
 * @param trimmedThrough the change log lacks changes at or before this revision
 */
public record ConfigView(PersistentMap<String, KeyHistory> keys, Revisions log, long revision, long trimmedThrough) {
    /** A restore that relies on the clock skips at least this many epochs. */
    private static final long RESTORE_EPOCHS_MIN = 1_000;

    private static final Comparator<KeyChange> BY_KEY = Comparator.comparing(KeyChange::key);

    public record KeyChange(String key, Version before, Version after) {}

    /**
     * One entry of the change log.
     *
     * @param changes in key order
     * @param charge includes the history of the keys that it deletes, which lives as long as this entry
     * @param deletes whether it deletes a key. This spares trimming a visit to the changes
     */
    public record Revision(long zxid, List<KeyChange> changes, long charge, boolean deletes) {
        public static Revision of(long zxid, List<KeyChange> changes, long charge) {
            boolean deletes = false;
            for (KeyChange change : changes) {
                deletes |= !change.after().present();
            }
            return new Revision(zxid, changes, charge, deletes);
        }

        private int firstFrom(String prefix) {
            int found =
                    Collections.binarySearch(changes, new KeyChange(prefix, Version.ABSENT, Version.ABSENT), BY_KEY);
            return found >= 0 ? found : -found - 1;
        }

        public boolean touches(String prefix) {
            int first = firstFrom(prefix);
            return first < changes.size() && changes.get(first).key().startsWith(prefix);
        }

        public List<Change> under(String prefix) {
            int from = firstFrom(prefix);
            int to = from;
            while (to < changes.size() && changes.get(to).key().startsWith(prefix)) {
                to++;
            }
            if (from == to) {
                return List.of();
            }
            return changes.subList(from, to).stream()
                    .map(change -> new Change(
                            change.key(),
                            zxid,
                            change.before().toEntry(change.key()),
                            change.after().toEntry(change.key())))
                    .toList();
        }
    }

    /**
     * Returns whether a revision may belong to writes that a restore has lost. Such a revision lies between two
     * revisions of this store whose epochs are far apart, and before the epoch of the later one. The answer is also yes
     * for some revisions that were not lost, if no key changed between them and the next election.
     */
    public boolean mayHaveLost(long seen) {
        Revision later = log.after(seen);
        long before = Math.max(trimmedThrough, log.floor(seen));
        long after = later == null ? revision : later.zxid();
        return seen > before && epoch(seen) < epoch(after) && epoch(after) - epoch(before) >= RESTORE_EPOCHS_MIN;
    }

    private static long epoch(long revision) {
        return new Zxid(revision).epoch();
    }

    /**
     * Returns the log's revisions after this one, in order. It may leave out those that changed no key under the prefix. The
     * histories of a few keys name them faster than the log does, which every watch would otherwise read to its end.
     */
    public Iterable<Revision> revisionsAfter(long seen, String prefix) {
        NavigableSet<Long> known = revisionsInHistories(seen, prefix);
        LongFunction<@Nullable Revision> after = known == null
                ? log::after
                : zxid -> {
                    Long next = known.higher(zxid);
                    return next == null ? null : log.after(next - 1);
                };
        return () -> Stream.iterate(after.apply(seen), Objects::nonNull, row -> after.apply(row.zxid()))
                .iterator();
    }

    /** Returns null if the prefix has more keys than the log can have later revisions, or a history is too short. */
    private @Nullable NavigableSet<Long> revisionsInHistories(long seen, String prefix) {
        NavigableSet<Long> found = new TreeSet<>();
        long keysLeft = Math.min(revision - seen, Limits.CHANGE_LOG_REVISIONS);
        for (PersistentMap.Node<String, KeyHistory> row : keys.from(prefix)) {
            if (!row.key().startsWith(prefix)) {
                break;
            }
            if (--keysLeft < 0 || !row.value().collectRevisionsAfter(seen, found)) {
                return null;
            }
        }
        return keys.size() == 0 ? null : found; // An excerpt has changes, but no keys.
    }

    public Optional<Entry> get(String key) {
        KeyHistory history = keys.get(key);
        return history == null ? Optional.empty() : history.current().toEntry(key);
    }

    public List<Entry> history(String key) {
        KeyHistory history = keys.get(key);
        return history == null
                ? List.of()
                : history.versions().stream()
                        .flatMap(version -> version.toEntry(key).stream())
                        .toList();
    }

    public List<Entry> list(String prefix, String afterKey, int max) {
        return entries(prefix, afterKey).limit(max).toList();
    }

    /** Returns the entries in key order. The stream reads only as many as its consumer takes. */
    public Stream<Entry> entries(String prefix, String afterKey) {
        return StreamSupport.stream(
                        keys.from(afterKey.compareTo(prefix) > 0 ? afterKey : prefix)
                                .spliterator(),
                        false)
                .takeWhile(row -> row.key().startsWith(prefix))
                .filter(row -> row.value().current().present() && !row.key().equals(afterKey))
                .map(row -> new StoredEntry(row.key(), row.value().current()));
    }

    /** Returns a store that has only the answer's versions and changes. */
    public static ConfigView excerpt(Answer answer) {
        PersistentMap<String, KeyHistory> keys = PersistentMap.empty();
        for (int i = answer.parts().size() - 1; i >= 0; i--) {
            if (answer.parts().get(i) instanceof View.KeyVersion next) {
                keys = keys.put(next.key(), KeyHistory.after(keys.get(next.key()), next.version()));
            }
        }
        Map<Long, List<KeyChange>> revisions = new TreeMap<>();
        answer.all(View.KeyChanged.class)
                .forEach(change -> revisions
                        .computeIfAbsent(change.after().revision(), _ -> new ArrayList<>())
                        .add(new KeyChange(change.key(), change.before(), change.after())));
        List<Revision> log = new ArrayList<>();
        revisions.forEach((zxid, changes) -> log.add(Revision.of(zxid, changes, 0)));
        long revision = answer.first(View.WatchPosition.class)
                .map(View.WatchPosition::revision)
                .orElse(0L);
        return new ConfigView(keys, Revisions.of(log), revision, 0);
    }
}
