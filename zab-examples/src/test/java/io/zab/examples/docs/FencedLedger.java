package io.zab.examples.docs;

import java.util.ArrayList;
import java.util.List;

/** A resource that checks fencing tokens. */
final class FencedLedger {
    private final List<String> entries = new ArrayList<>();
    private long highestToken;

    synchronized void write(String entry, long token) {
        if (token < highestToken) {
            throw new IllegalStateException("The lock has passed to another holder");
        }
        highestToken = token;
        entries.add(entry);
    }

    synchronized List<String> entries() {
        return List.copyOf(entries);
    }
}
