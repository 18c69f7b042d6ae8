package io.zab.recipes.internal.process.config;

import io.zab.Codec;
import io.zab.recipes.Limits;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.ConfigStore;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Registration;
import io.zab.recipes.config.Setting;
import io.zab.recipes.config.Txn;
import io.zab.recipes.config.Watch;
import io.zab.recipes.config.Watcher;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.config.StoredEntry;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The keys of one namespace. Callers never see its prefix. Any thread. */
public final class NamespacedConfig implements ConfigStore {
    private final ConfigHandle store;
    private final Namespace namespace;

    public NamespacedConfig(ConfigHandle store, Namespace namespace) {
        this.store = store;
        this.namespace = namespace;
    }

    private String full(String key) {
        return store.fullKey(namespace, key);
    }

    private String fullPrefix(String prefix) {
        return prefix.isEmpty() ? namespace.prefix() : full(prefix);
    }

    private Entry local(Entry entry) {
        return ((StoredEntry) entry).withKey(namespace.local(entry.key()));
    }

    private List<Entry> local(List<Entry> entries) {
        return entries.stream()
                .filter(entry -> namespace.contains(entry.key()))
                .map(this::local)
                .toList();
    }

    private Change local(Change change) {
        return new Change(
                namespace.local(change.key()),
                change.revision(),
                change.before().map(this::local),
                change.after().map(this::local));
    }

    @Override
    public CompletableFuture<Optional<Entry>> get(String key) {
        String full = full(key);
        return store.read(
                Checks.name("key", full),
                new Query.Versions(full, 1),
                view -> view.get(full).map(this::local));
    }

    @Override
    public CompletableFuture<Optional<Entry>> getLocal(String key) {
        return store.getLocal(full(key)).thenApply(entry -> entry.map(this::local));
    }

    @Override
    public CompletableFuture<List<Entry>> list(String prefix, String afterKey, int max) {
        String start = fullPrefix(prefix);
        String after = namespace.prefix().concat(afterKey);
        return store.read(
                Checks.range("max", max, 1, Limits.PAGE_ENTRIES),
                new Query.Entries(start, after, max),
                view -> local(view.list(start, after, max)));
    }

    @Override
    public CompletableFuture<List<Entry>> history(String key) {
        String full = full(key);
        return store.read(
                Checks.name("key", full),
                new Query.Versions(full, Limits.KEY_VERSIONS),
                view -> local(view.history(full)));
    }

    @Override
    public CompletableFuture<Long> put(String key, byte[] value) {
        return store.put(full(key), value);
    }

    @Override
    public CompletableFuture<Boolean> delete(String key) {
        return store.delete(full(key));
    }

    @Override
    public CompletableFuture<Boolean> compareAndSet(String key, long revision, byte[] value) {
        return store.compareAndSet(full(key), revision, value);
    }

    @Override
    public CompletableFuture<Boolean> rollback(String key, long toRevision, long expectedRevision) {
        return store.rollback(full(key), toRevision, expectedRevision);
    }

    @Override
    public Watch watch(String prefix, Watcher watcher) {
        return store.watch(fullPrefix(prefix), new LocalWatcher(watcher));
    }

    @Override
    public Watch watch(String prefix, long afterRevision, Watcher watcher) {
        return store.watch(fullPrefix(prefix), afterRevision, new LocalWatcher(watcher));
    }

    @Override
    public Registration register(String key, byte[] value) {
        return store.register(full(key), value);
    }

    @Override
    public <T> Setting<T> setting(String key, Codec<T> codec, T defaultValue) {
        return store.setting(full(key), codec, defaultValue);
    }

    @Override
    public Txn txn() {
        return store.txn(this::full);
    }

    private final class LocalWatcher implements Watcher {
        private final Watcher watcher;

        LocalWatcher(Watcher watcher) {
            this.watcher = Objects.requireNonNull(watcher, "watcher");
        }

        @Override
        public void onReset(List<Entry> entries) {
            watcher.onReset(local(entries));
        }

        @Override
        public void onChanges(List<Change> changes) {
            List<Change> own = changes.stream()
                    .filter(change -> namespace.contains(change.key()))
                    .map(NamespacedConfig.this::local)
                    .toList();
            if (!own.isEmpty()) {
                watcher.onChanges(own);
            }
        }
    }
}
