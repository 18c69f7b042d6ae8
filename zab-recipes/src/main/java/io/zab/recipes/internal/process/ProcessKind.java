package io.zab.recipes.internal.process;

import io.zab.PeerId;

/** The words in which messages name a process. */
public enum ProcessKind {
    NODE("node", "this node was paused, had no quorum or did not apply transactions"),
    CLIENT("client", "this process was paused or reached no server with a quorum");

    public final String noun;

    /** The possible causes of a lease that could not be renewed. */
    final String lapseCauses;

    ProcessKind(String noun, String lapseCauses) {
        this.noun = noun;
        this.lapseCauses = lapseCauses;
    }

    String name(PeerId self) {
        return this == CLIENT ? "this client" : "peer " + self;
    }
}
