package io.zab.recipes.internal.process.config;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.Codec;
import io.zab.recipes.Limits;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Setting;
import io.zab.recipes.config.Watch;
import io.zab.recipes.config.Watcher;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.config.ValueDecoder;
import io.zab.recipes.internal.format.config.Version;
import io.zab.recipes.internal.process.RecipeProcess;
import java.io.IOException;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Derives a setting from the key's replicated history, and decodes it again only when the key has changed. It registers
 * nothing unless it has a listener. Any thread.
 */
final class LiveSetting<T> implements Setting<T> {
    /** Shared by a node's settings, so that without a quorum only one of them waits for the deadline. */
    static final class FirstReads {
        /** Why the last first read failed; null if it succeeded. */
        private volatile @Nullable String failure;
    }

    /**
     * The setting at one revision of its key.
     *
     * @param version the newest; a repair can change its value and keep its revision
     * @param error why the value is that of an earlier revision
     */
    private record State<T>(
            Version version, T value, @Nullable Exception error) {}

    private final ConfigHandle store;
    private final FirstReads firstReads;
    private final String key;
    private final Codec<T> codec;
    private final T defaultValue;
    private final AtomicLong reportedRevision = new AtomicLong();
    /** Null until the first value. */
    private volatile @Nullable State<T> cached;

    private volatile boolean hasWaited;

    LiveSetting(ConfigHandle store, FirstReads firstReads, String key, Codec<T> codec, T defaultValue) {
        this.store = store;
        this.firstReads = firstReads;
        this.key = key;
        this.codec = Objects.requireNonNull(codec, "codec");
        this.defaultValue = Objects.requireNonNull(defaultValue, "defaultValue");
    }

    @Override
    public T get() {
        awaitFirstRead();
        return current().value();
    }

    @Override
    public Optional<Exception> error() {
        awaitFirstRead();
        return Optional.ofNullable(current().error());
    }

    private void awaitFirstRead() {
        if (hasWaited) {
            return;
        }
        String earlierFailure = firstReads.failure;
        try {
            if (store.keys.mustAwaitFirstRead()) {
                store.get(key).join();
                firstReads.failure = null;
            } else if (earlierFailure != null) {
                // A call that fails starts no read, because those of all requests would pile up during an outage.
                store.requireKnown(key, earlierFailure);
                var _ = store.get(key).thenRun(() -> firstReads.failure = null);
            } else {
                store.get(key).get();
                firstReads.failure = null;
            }
        } catch (CompletionException | ExecutionException e) {
            String cause = String.valueOf(Objects.requireNonNull(e.getCause()).getMessage());
            firstReads.failure = cause;
            store.requireKnown(key, cause);
            LOG.warn("The setting {} may be stale: {}", Checks.quote(key), cause);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            store.requireKnown(key, "the thread was interrupted");
            return;
        }
        hasWaited = true;
    }

    private State<T> current() {
        State<T> known = cached;
        List<Version> stored = store.keys.versions(key);
        List<Version> versions = stored.isEmpty() ? List.of(Version.ABSENT) : stored;
        Reference.reachabilityFence(this); // See SettingSubscriptions.
        if (store.isSuspended()) {
            if (known == null) {
                throw RecipeProcess.suspendedException();
            }
            return known;
        }
        if (known != null && versions.getFirst().equals(known.version())) {
            return known;
        }
        // Only a full history can have dropped the last good value.
        T fallback = known == null || versions.size() < Limits.KEY_VERSIONS ? defaultValue : known.value();
        State<T> next = newestGood(versions, fallback);
        cached = next;
        return next;
    }

    private State<T> newestGood(List<Version> versions, T fallback) {
        T value = fallback;
        Exception error = null;
        for (Version version : versions) {
            try {
                value = decode(version.toEntry(key));
                break;
            } catch (IOException | RuntimeException e) {
                error = Objects.requireNonNullElse(error, e);
            }
        }
        if (error != null) {
            report(versions.getFirst().revision(), error, value);
        }
        return new State<>(versions.getFirst(), value, error);
    }

    private T decode(Optional<Entry> entry) throws IOException {
        if (entry.isEmpty()) {
            return defaultValue;
        }
        return Objects.requireNonNull(
                ValueDecoder.decodeSetting(codec, entry.get().value()), "the codec returned null");
    }

    private void report(long revision, Exception error, @Nullable T inUse) {
        if (reportedRevision.getAndAccumulate(revision, Math::max) < revision) {
            String reason = Objects.requireNonNullElse(error.getMessage(), error.toString());
            store.reportRejection(key, revision, reason);
            LOG.warn(
                    "The setting {} {}, because revision {} cannot be decoded: {}. Write a valid"
                            + " value, and use TextCodecs for a value that is written as text",
                    Checks.quote(key),
                    Objects.deepEquals(inUse, defaultValue) ? "uses its default value" : "keeps its last good value",
                    revision,
                    Checks.quote(reason));
        }
    }

    @Override
    public Watch onChange(Consumer<? super T> listener) {
        return store.watch(key, new Listening(Objects.requireNonNull(listener, "listener")));
    }

    /** Passes on the changes of the key, but not those of longer keys. The watch makes one call at a time. */
    private final class Listening implements Watcher {
        private final Consumer<? super T> listener;
        private @Nullable T delivered;
        /** A reset reads the node's current state, which may be ahead of the watch. */
        private long resetRevision;

        Listening(Consumer<? super T> listener) {
            this.listener = listener;
        }

        @Override
        public void onReset(List<Entry> entries) {
            hasWaited = true;
            State<T> state = current();
            if (!store.keys.versionsLeadWatches()) {
                // The subscription may be behind the watch, which does not repeat what its reset contains.
                Optional<Entry> entry =
                        entries.stream().filter(each -> each.key().equals(key)).findFirst();
                deliver(decodeOrReport(entry, state.value()).orElse(state.value()));
            } else {
                resetRevision = state.version().revision();
                deliver(state.value());
            }
        }

        @Override
        public void onChanges(List<Change> changes) {
            for (Change change : changes) {
                if (change.key().equals(key) && change.revision() > resetRevision) {
                    decodeOrReport(change.after(), delivered).ifPresent(this::deliver);
                    // Keeps the last good value for get(), even if more bad ones follow than the history holds.
                    current();
                }
            }
        }

        private Optional<T> decodeOrReport(Optional<Entry> entry, @Nullable T inUse) {
            try {
                return Optional.of(decode(entry));
            } catch (IOException | RuntimeException e) {
                report(entry.orElseThrow().revision(), e, inUse);
                return Optional.empty();
            }
        }

        private void deliver(T value) {
            if (!Objects.deepEquals(value, delivered)) {
                delivered = value;
                listener.accept(value);
            }
        }
    }
}
