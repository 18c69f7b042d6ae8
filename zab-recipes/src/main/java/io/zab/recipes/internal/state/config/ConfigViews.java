package io.zab.recipes.internal.state.config;

import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.config.ConfigView;
import io.zab.recipes.internal.format.config.KeyHistory;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Answers queries from a node's store. */
public final class ConfigViews {
    /** An answer ends with the revision that exceeds this charge. */
    private static final long CHANGES_BYTES = 1 << 20;

    private ConfigViews() {}

    /** Returns the keys that the last record changed. */
    public static List<String> changedKeys(ConfigState store) {
        ConfigView.Revision changed = store.lastRevision();
        return changed == null
                ? List.of()
                : changed.changes().stream().map(ConfigView.KeyChange::key).toList();
    }

    public static Answer versions(ConfigState store, Query.Versions query) {
        KeyHistory history = store.view().keys().get(query.name());
        return history == null
                ? Answer.NONE
                : Answer.of(history.versions().stream()
                        .limit(Math.max(0, query.max()))
                        .map(version -> new View.KeyVersion(query.name(), version)));
    }

    /** The stream reads the entries as they are needed. */
    public static Stream<View> entries(ConfigView view, Query.Entries query) {
        int max = Math.clamp(query.max(), 0, Limits.PAGE_ENTRIES);
        return entriesAfter(view, query.name(), query.afterKey()).limit(max);
    }

    private static Stream<View> entriesAfter(ConfigView view, String prefix, String afterKey) {
        String first = afterKey.compareTo(prefix) > 0 ? afterKey : prefix;
        return StreamSupport.stream(view.keys().from(first).spliterator(), false)
                .takeWhile(row -> row.key().startsWith(prefix))
                .filter(row -> row.value().current().present() && !row.key().equals(afterKey))
                .map(row -> new View.KeyVersion(row.key(), row.value().current()));
    }

    /** The stream of a reset reads the entries as they are needed. */
    public static Stream<View> changes(ConfigView view, Query.Changes query) {
        long seen = query.after();
        if (query.reset() || seen < view.trimmedThrough() || seen > view.revision() || view.mayHaveLost(seen)) {
            return Stream.concat(
                    Stream.of(new View.WatchPosition(view.revision(), true, false)),
                    entriesAfter(view, query.name(), ""));
        }
        List<View> parts = new ArrayList<>();
        long bytes = 0;
        Iterator<ConfigView.Revision> rows =
                view.revisionsAfter(seen, query.name()).iterator();
        while (rows.hasNext() && bytes < CHANGES_BYTES) {
            ConfigView.Revision row = rows.next();
            seen = row.zxid();
            for (ConfigView.KeyChange change : row.changes()) {
                if (change.key().startsWith(query.name())) {
                    parts.add(new View.KeyChanged(change.key(), change.before(), change.after()));
                    bytes += change.before().charge() + change.after().charge();
                }
            }
        }
        parts.add(0, new View.WatchPosition(rows.hasNext() ? seen : view.revision(), false, rows.hasNext()));
        return parts.stream();
    }
}
