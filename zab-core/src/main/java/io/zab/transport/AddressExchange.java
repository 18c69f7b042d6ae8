package io.zab.transport;

import io.zab.PeerId;
import java.util.Collection;
import java.util.function.BiConsumer;

/**
 * Models how peers learn addresses over level 2 links: each announces its own and those of its linked listening peers.
 * An id stands for its address. Called with the network's lock held.
 */
final class AddressExchange {
    private AddressExchange() {}

    /**
     * Spreads what a new link reveals.
     *
     * @param links all links, including the new one
     * @param onLearned receives each peer and an id whose address it has just learned
     */
    static void onLink(MemoryLink added, Collection<MemoryLink> links, BiConsumer<PeerId, PeerId> onLearned) {
        if (added.level() == 1) {
            return;
        }
        for (MemoryLane lane : added.lanes()) {
            MemoryEndpoint announcer = lane.from;
            learn(lane.to, announcer, onLearned);
            for (MemoryLink link : links) {
                if (link.level() > 1 && link.hasEnd(announcer)) {
                    MemoryEndpoint neighbour = link.outOf(announcer).to;
                    learn(lane.to, neighbour, onLearned);
                    learn(neighbour, lane.to, onLearned);
                }
            }
        }
    }

    private static void learn(MemoryEndpoint learner, MemoryEndpoint subject, BiConsumer<PeerId, PeerId> onLearned) {
        if (subject.listens && !subject.peer.equals(learner.peer) && learner.others.add(subject.peer)) {
            onLearned.accept(learner.peer, subject.peer);
        }
    }
}
