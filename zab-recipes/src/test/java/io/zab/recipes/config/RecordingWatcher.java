package io.zab.recipes.config;

import static io.zab.recipes.config.Values.text;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/** Records each call as one line, and keeps the copy of the store that the calls describe. */
class RecordingWatcher implements Watcher {
    /**
     * One line per call, such as {@code reset a=1 b=2}, or {@code a:1>2 b:2>-} for a revision that changes a and
     * deletes b.
     */
    final List<String> calls = Collections.synchronizedList(new ArrayList<>());

    final Map<String, Entry> copy = new ConcurrentSkipListMap<>();

    @Override
    public void onReset(List<Entry> entries) {
        copy.clear();
        entries.forEach(each -> copy.put(each.key(), each));
        calls.add(entries.stream()
                .map(each -> " " + each.key() + "=" + show(Optional.of(each)))
                .collect(Collectors.joining("", "reset", "")));
    }

    @Override
    public void onChanges(List<Change> changes) {
        changes.forEach(
                change -> copy.compute(change.key(), (_, _) -> change.after().orElse(null)));
        calls.add(changes.stream()
                .map(change -> change.key() + ":" + show(change.before()) + ">" + show(change.after()))
                .collect(Collectors.joining(" ")));
    }

    private static String show(Optional<Entry> entry) {
        return entry.map(each -> each.value().length > 100 ? "large" : text(each))
                .orElse("-");
    }
}
