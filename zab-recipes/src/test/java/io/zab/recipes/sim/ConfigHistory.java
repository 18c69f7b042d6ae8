package io.zab.recipes.sim;

import io.zab.recipes.config.ConfigStore;
import io.zab.recipes.config.Entry;
import io.zab.recipes.internal.state.Sessions;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/** The configuration store at each revision, read from the reference state. */
final class ConfigHistory {
    static final List<String> KEYS = List.of("a/1", "a/2", "a/3", "b/1", "b/2");

    /** An entry as a value. */
    record Row(long value, long revision, int author, boolean ephemeral) {
        static Row of(Entry entry) {
            return new Row(
                    entry.key().equals(LockWorkload.MARKER)
                            ? -entry.revision()
                            : ByteBuffer.wrap(entry.value()).getLong(),
                    entry.revision(),
                    entry.author().value(),
                    entry.isEphemeral());
        }
    }

    private final RecipeRun run;
    private final Set<String> keys = new TreeSet<>(KEYS);
    private final TreeMap<Long, Map<String, Row>> stores = new TreeMap<>(Map.of(0L, Map.of()));
    private final Map<Long, Long> firstRevisions = new HashMap<>();
    /** By revision: the session in which its author wrote it. */
    private final Map<Long, Long> sessions = new HashMap<>();

    ConfigHistory(RecipeRun run) {
        this.run = run;
        track(LockWorkload.MARKER);
    }

    static Map<String, Row> rows(List<Entry> entries) {
        Map<String, Row> rows = new TreeMap<>();
        entries.forEach(entry -> rows.put(entry.key(), Row.of(entry)));
        return rows;
    }

    void track(String key) {
        keys.add(key);
    }

    void afterRecord(LogEntry entry) {
        ConfigStore config = run.reference().node.engine().config();
        Map<String, Row> store = rows(keys.stream()
                .flatMap(key -> config.getLocal(key).join().stream())
                .toList());
        Map<String, Row> before = stores.lastEntry().getValue();
        Sessions open = run.reference().state().sessions();
        if (!store.equals(before)) {
            stores.put(entry.zxid(), store);
            store.values().forEach(row -> firstRevisions.putIfAbsent(row.value(), row.revision()));
            // A peer's records are applied in order, so an ephemeral write belongs to its newest session.
            open.matching(session -> session.peer() == entry.proposer())
                    .forEach(session -> sessions.put(entry.zxid(), session.id()));
        }
        store.forEach((key, row) -> run.check(
                !row.ephemeral() || open.get(sessions.getOrDefault(row.revision(), 0L)) != null,
                "EphemeralEndsWithSession",
                "key %s outlives its session",
                key));
        before.forEach((key, row) -> {
            if (entry.isFor(LogEntry.TICK) && !store.containsKey(key) && !key.equals(LockWorkload.MARKER)) {
                run.count(Activity.EPHEMERAL_DELETIONS);
                run.check(
                        row.ephemeral() && open.get(sessions.get(row.revision())) == null,
                        "EphemeralEndsWithSession",
                        "key %s expired without its session",
                        key);
            }
        });
    }

    Map<String, Row> at(long revision, String prefix) {
        Map<String, Row> rows = new TreeMap<>(stores.floorEntry(revision).getValue());
        rows.keySet().removeIf(key -> !key.startsWith(prefix));
        return rows;
    }

    /** Returns the revision of a key in the store at a revision; 0 if it was absent. */
    long revisionOf(String key, long at) {
        Row row = stores.floorEntry(at).getValue().get(key);
        return row == null ? 0 : row.revision();
    }

    /** Returns the revision that first wrote this value; 0 if none did. */
    long writeOf(long value) {
        return firstRevisions.getOrDefault(value, 0L);
    }

    /** Returns the zxid and all later revisions: the points at which an operation that began then may take effect. */
    LongStream since(long zxid) {
        return LongStream.concat(
                LongStream.of(zxid),
                stores.tailMap(zxid, false).keySet().stream().mapToLong(Long::longValue));
    }

    /** Returns the first later revision that changed something under the prefix; 0 if there is none. */
    long nextChange(long revision, String prefix) {
        Map<String, Row> rows = at(revision, prefix);
        return since(revision)
                .filter(later -> !at(later, prefix).equals(rows))
                .findFirst()
                .orElse(0);
    }
}
