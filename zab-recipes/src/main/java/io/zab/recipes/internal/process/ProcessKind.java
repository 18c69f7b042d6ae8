package io.zab.recipes.internal.process;

import io.zab.PeerId;

/** The words in which messages name a process. */
public enum ProcessKind {
    NODE("node"),
    CLIENT("client");

    public final String noun;

    ProcessKind(String noun) {
        this.noun = noun;
    }

    String name(PeerId self) {
        return this == CLIENT ? "this client" : "peer " + self;
    }
}
