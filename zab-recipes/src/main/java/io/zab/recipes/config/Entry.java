package io.zab.recipes.config;

import io.zab.Codec;
import io.zab.PeerId;
import java.io.UncheckedIOException;
import java.time.Instant;

/** One version of a configuration key. Immutable. */
public interface Entry {
    /** Returns the key. */
    String key();

    /** Returns a copy of the value. */
    byte[] value();

    /**
     * Decodes the value.
     *
     * @throws UncheckedIOException if the codec cannot decode it
     */
    <T> T value(Codec<T> codec);

    /** Returns the revision that wrote this version. */
    long revision();

    /** Returns the node that wrote this version. */
    PeerId author();

    /** Returns the leader's wall-clock time at the write. It is for information only and may go backwards. */
    Instant time();

    /** Returns whether the key is deleted when its author's session ends. */
    boolean isEphemeral();
}
