package io.zab.zookeeper.internal.session;

import io.zab.collect.PersistentMap;
import io.zab.zookeeper.internal.state.Command;
import io.zab.zookeeper.internal.state.Sessions;
import java.util.HashSet;
import java.util.Set;

/** Proposes suspicions. A wrong one is harmless, because a live owner answers it. */
final class Suspicions {
    private final Outbox outbox;
    private final long self;
    private final int peer;
    private final Set<Long> inFlight = new HashSet<>();

    Suspicions(Outbox outbox, long self, int peer) {
        this.outbox = outbox;
        this.self = self;
        this.peer = peer;
    }

    int peer() {
        return peer;
    }

    /** Suspects the earlier processes of this node. The leader cannot tell them from this one. */
    void suspectPredecessors(Sessions sessions) {
        for (PersistentMap.Node<Long, Sessions.Owner> owner : sessions.owners()) {
            if (owner.value().peer() == peer
                    && owner.key() != self
                    && owner.value().suspicion() == 0) {
                suspect(owner.key(), () -> {});
            }
        }
    }

    void suspect(long owner, Runnable onFailure) {
        if (inFlight.add(owner)) {
            outbox.sendNow(new Command.Suspect(owner), outcome -> {
                inFlight.remove(owner);
                if (outcome != Host.Outcome.APPLIED) {
                    onFailure.run();
                }
            });
        }
    }
}
