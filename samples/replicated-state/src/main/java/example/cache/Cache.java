package example.cache;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/** Strings that expire. Each entry has one timer, so the next one that is due is found without a search. */
record Cache(Map<String, Entry> entries, SortedSet<Timer> timers) {
    record Entry(String value, Instant expires) {}

    /** Sorted by its components, so the earliest comes first. */
    record Timer(Instant due, String key) {}

    void put(String key, String value, Instant expires) {
        remove(key);
        entries.put(key, new Entry(value, expires));
        timers.add(new Timer(expires, key));
    }

    Optional<String> get(String key) {
        return Optional.ofNullable(entries.get(key)).map(Entry::value);
    }

    boolean remove(String key) {
        Entry removed = entries.remove(key);
        if (removed != null) {
            timers.remove(new Timer(removed.expires(), key));
        }
        return removed != null;
    }

    List<Timer> dueAt(Instant now) {
        return timers.stream().takeWhile(timer -> !timer.due().isAfter(now)).toList();
    }

    /** Does nothing if the entry has been replaced since the timer was read. */
    void expire(Timer timer) {
        if (timers.remove(timer)) {
            entries.remove(timer.key());
        }
    }
}
