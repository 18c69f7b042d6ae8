package io.zab.recipes.internal.state.config;

import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.config.ConfigView;
import io.zab.recipes.internal.format.config.KeyHistory;
import io.zab.recipes.internal.format.config.StoredEntry;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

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

    public static Answer entries(ConfigState store, Query.Entries query) {
        int max = Math.max(0, Math.min(query.max(), Limits.PAGE_ENTRIES));
        return Answer.of(list(store.view(), query.name(), query.afterKey(), max));
    }

    private static Stream<View> list(ConfigView view, String prefix, String afterKey, int max) {
        return view.list(prefix, afterKey, max).stream().map(entry -> ((StoredEntry) entry).view());
    }

    public static Answer changes(ConfigState store, Query.Changes query) {
        ConfigView view = store.view();
        long seen = query.after();
        if (query.reset() || seen < view.trimmedThrough() || seen > view.revision() || view.mayHaveLost(seen)) {
            return Answer.of(Stream.concat(
                    Stream.of(new View.WatchPosition(view.revision(), true, false)),
                    list(view, query.name(), "", Integer.MAX_VALUE)));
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
        return new Answer(parts);
    }
}
