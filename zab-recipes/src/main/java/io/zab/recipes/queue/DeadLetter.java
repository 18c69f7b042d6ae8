package io.zab.recipes.queue;

import java.io.UncheckedIOException;

/**
 * A message that used up its attempts. It stays in the queue until it is redriven or discarded.
 *
 * @param <T> the type of the message
 */
public interface DeadLetter<T> {
    /** Returns the message's id. */
    long id();

    /** Returns how often it was delivered. */
    int attempts();

    /**
     * Decodes the message.
     *
     * @throws UncheckedIOException if the codec cannot decode it; {@link #bytes()} still works
     */
    T value();

    /** Returns a copy of the encoded message. */
    byte[] bytes();
}
