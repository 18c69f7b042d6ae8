package io.zab.recipes.config;

import io.zab.Codec;
import io.zab.concurrent.ZabFuture;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.internal.format.Checks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A view of a {@link ConfigStore} that encodes and decodes values. Its methods behave like those of the store. A value
 * that the codec cannot encode or decode fails the future with an {@link UncheckedIOException}. In a watcher, decode
 * with {@link Entry#value(Codec)}.
 *
 * @param <T> the type of the values
 */
public final class TypedConfig<T> {
    private final ConfigStore store;
    private final Codec<T> codec;

    TypedConfig(ConfigStore store, Codec<T> codec) {
        this.store = store;
        this.codec = Objects.requireNonNull(codec, "codec");
    }

    /** See {@link ConfigStore#get}. */
    public CompletableFuture<Optional<TypedEntry<T>>> get(String key) {
        return store.get(key).thenApply(entry -> entry.map(this::decode));
    }

    /** See {@link ConfigStore#getLocal}. */
    public CompletableFuture<Optional<TypedEntry<T>>> getLocal(String key) {
        return store.getLocal(key).thenApply(entry -> entry.map(this::decode));
    }

    /** See {@link ConfigStore#list}. */
    public CompletableFuture<List<TypedEntry<T>>> list(String prefix, String afterKey, int max) {
        return store.list(prefix, afterKey, max).thenApply(this::decodeAll);
    }

    /** See {@link ConfigStore#history}. */
    public CompletableFuture<List<TypedEntry<T>>> history(String key) {
        return store.history(key).thenApply(this::decodeAll);
    }

    /** See {@link ConfigStore#put}. */
    public CompletableFuture<Long> put(String key, T value) {
        return withEncoded(value, bytes -> store.put(key, bytes));
    }

    /** See {@link ConfigStore#compareAndSet}. */
    public CompletableFuture<Boolean> compareAndSet(String key, long revision, T value) {
        return withEncoded(value, bytes -> store.compareAndSet(key, revision, bytes));
    }

    /**
     * See {@link ConfigStore#register}.
     *
     * @throws UncheckedIOException if the codec cannot encode the value
     */
    public Registration register(String key, T value) {
        return store.register(key, encode(value));
    }

    private <R> CompletableFuture<R> withEncoded(T value, Function<byte[], CompletableFuture<R>> write) {
        try {
            return write.apply(encode(value));
        } catch (UncheckedIOException | LimitExceededException e) {
            return ZabFuture.failed(e);
        }
    }

    private byte[] encode(T value) {
        Objects.requireNonNull(value, "value");
        try {
            return Checks.encode(codec, value);
        } catch (LimitExceededException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw new UncheckedIOException(
                    "Not applied: the codec cannot encode the value: " + e,
                    e instanceof IOException io ? io : new IOException(e));
        }
    }

    private List<TypedEntry<T>> decodeAll(List<Entry> entries) {
        return entries.stream().map(this::decode).toList();
    }

    private TypedEntry<T> decode(Entry entry) {
        return new TypedEntry<>(entry.key(), entry.value(codec), entry.revision());
    }
}
