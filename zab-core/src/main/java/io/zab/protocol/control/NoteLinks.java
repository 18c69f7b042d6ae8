package io.zab.protocol.control;

import io.zab.PeerId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The current link to each peer, and what is known for as long as it lasts. */
final class NoteLinks {
    static final class Link {
        final long number;

        /** The peer list of the process at the other end. */
        final Set<PeerId> listed;

        /** Null until the peer has stated it. It stays null if the transport carries no notes. */
        volatile @Nullable Standing standing;

        boolean editReceived;
        boolean editSent;
        int payloadRequest;
        List<UpgradeStep> stepsReceived = List.of();
        List<UpgradeStep> stepsSent = List.of();

        Link(long number, Set<PeerId> listed) {
            this.number = number;
            this.listed = listed;
        }
    }

    /** Synchronized, because the threads that copy a state call {@link #send}. */
    private final Map<PeerId, Link> links = Collections.synchronizedMap(new TreeMap<>());

    private final ControlEffects effects;

    NoteLinks(ControlEffects effects) {
        this.effects = effects;
    }

    void add(PeerId peer, long number, Set<PeerId> listed) {
        links.put(peer, new Link(number, listed));
    }

    void remove(PeerId peer) {
        links.remove(peer);
    }

    @Nullable
    Link to(PeerId peer) {
        return links.get(peer);
    }

    /** Runs the action unless the link with this number has ended. */
    void ifCurrent(PeerId peer, long number, Consumer<Link> action) {
        Link link = to(peer);
        if (link != null && link.number == number) {
            action.accept(link);
        }
    }

    void sendToAll(Note note) {
        List.copyOf(links.keySet()).forEach(peer -> send(peer, note));
    }

    void forEach(BiConsumer<PeerId, Link> action) {
        links.forEach(action);
    }

    /** Returns false if the peer has no link that carries notes. */
    boolean send(PeerId peer, Note note) {
        Link link = to(peer);
        return link != null && effects.send(peer, link.number, note);
    }
}
