package io.zab.protocol.control;

import java.util.Arrays;

/** What a node has under mount id 0. The names are stored in announcements and snapshots. */
public enum MachineKind {
    /** The application's own state machine. */
    APP,
    /** The server's key-value store. */
    KV,
    /** No state machine, on a node that may vote and therefore has a stand-in for the store. */
    STAND_IN,
    /** No state machine. */
    NONE,
    /** Announced in place of the kind by a node that has skipped data of any mount. */
    INCOMPLETE;

    /** A kind of a later version counts as none. */
    public static MachineKind parse(String name) {
        return Arrays.stream(values())
                .filter(kind -> kind.name().equals(name))
                .findAny()
                .orElse(NONE);
    }

    public boolean acceptsWrites() {
        return this == APP || this == KV;
    }
}
