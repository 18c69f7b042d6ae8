package io.zab.recipes.internal.format.config;

import io.zab.Codec;
import io.zab.PeerId;
import io.zab.recipes.config.Entry;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Peers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The public view of a {@link Version}. Two are equal if they have the same key and revision. */
public final class StoredEntry implements Entry {
    private final String key;
    private final Version version;

    StoredEntry(String key, Version version) {
        this.key = key;
        this.version = version;
    }

    public StoredEntry withKey(String other) {
        return new StoredEntry(other, version);
    }

    @Override
    public String key() {
        return key;
    }

    @Override
    public byte[] value() {
        return version.value().clone();
    }

    @Override
    public <T> T value(Codec<T> codec) {
        try {
            return ValueDecoder.decode(codec, value());
        } catch (IOException | RuntimeException e) {
            throw new UncheckedIOException(
                    "Cannot decode revision " + revision() + " of key " + Checks.quote(key) + ": " + e
                            + ". Read it with the codec that wrote it",
                    e instanceof IOException io ? io : new IOException(e));
        }
    }

    @Override
    public long revision() {
        return version.revision();
    }

    @Override
    public PeerId author() {
        return Peers.label(version.author());
    }

    @Override
    public Instant time() {
        return Instant.ofEpochMilli(version.timeMillis());
    }

    @Override
    public boolean isEphemeral() {
        return version.session() != 0;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StoredEntry entry && key.equals(entry.key) && revision() == entry.revision();
    }

    @Override
    public int hashCode() {
        return Objects.hash(key, revision());
    }

    @Override
    public String toString() {
        return "Entry[key=" + Checks.quote(key) + ", revision=" + revision() + ", " + version.value().length
                + " bytes]";
    }
}
