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

    /** Returns how many of its attempts ended because the consumer crashed or was cut off. */
    int crashes();

    /**
     * Returns why its last attempt ended, such as the handler's exception. It is one line of up to 200 characters, or 80
     * if the recipes' memory was full. It is empty if there was no room for that either.
     */
    String cause();

    /**
     * Decodes the message.
     *
     * @throws UncheckedIOException if the codec cannot decode it; {@link #bytes()} still works
     */
    T value();

    /** Returns a copy of the encoded message. */
    byte[] bytes();
}
