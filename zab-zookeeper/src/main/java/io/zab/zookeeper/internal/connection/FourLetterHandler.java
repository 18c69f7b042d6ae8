package io.zab.zookeeper.internal.connection;

import org.jspecify.annotations.Nullable;

/** Answers four-letter words, which a client sends instead of a handshake. */
public interface FourLetterHandler {
    /** Returns the answer, or null if these four bytes are not a word that ZooKeeper knows. */
    @Nullable
    String answer(int word);
}
