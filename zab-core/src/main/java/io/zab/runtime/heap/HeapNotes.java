package io.zab.runtime.heap;

import io.zab.PeerId;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.control.Note;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends this node's {@link Note.Heap} to its peers, and keeps theirs. A voter's note outlasts its link, because the voter must
 * hold the state when it returns. Confined to the protocol thread, except for {@link #of}.
 */
public final class HeapNotes {
    /** Sends a note on a link. */
    public interface Sender {
        void send(PeerId to, long link, Note note);
    }

    /** The scale follows the state, so only a change of this part is sent. */
    private static final int SCALE_STEPS = 64;

    private record Received(long link, Note.Heap note) {}

    private final Sender sender;
    private final Map<PeerId, Long> links = new HashMap<>();
    private Note.@Nullable Heap sent;

    /** Replaced, and never modified. */
    private volatile Map<PeerId, Received> received = Map.of();

    public HeapNotes(Sender sender) {
        this.sender = sender;
    }

    /** Call it before the link's {@link Note.Abilities} are sent. */
    public void onLinkUp(PeerId peer, long link) {
        links.put(peer, link);
        if (sent != null) {
            sender.send(peer, link, sent);
        }
    }

    public void onLinkDown(PeerId peer, PeerMembers members) {
        links.remove(peer);
        Received last = received.get(peer);
        if (last != null) {
            // The scale describes the state as the peer last saw it, and nothing would correct it.
            Note.Heap unscaled =
                    new Note.Heap(last.note.heapBytes(), last.note.capacityBytes(), 0, last.note.entryBytes());
            replace(peer, members.voters().contains(peer) ? new Received(last.link, unscaled) : null);
        }
    }

    public void onNote(PeerId from, long link, Note.Heap note) {
        replace(from, new Received(link, note));
    }

    /** Forgets the heap of a peer that has returned without stating it, as an older release does. */
    public void onAbilities(PeerId from, long link) {
        Received last = received.get(from);
        if (last != null && last.link != link) {
            replace(from, null);
        }
    }

    private void replace(PeerId peer, @Nullable Received next) {
        Map<PeerId, Received> copy = new HashMap<>(received);
        copy.compute(peer, (_, _) -> next);
        received = copy;
    }

    void announce(Note.Heap own) {
        if (sent == null
                || sent.capacityBytes() != own.capacityBytes()
                || Math.abs(sent.scale() - own.scale()) > own.scale() / SCALE_STEPS) {
            sent = own;
            links.forEach((peer, link) -> sender.send(peer, link, own));
        }
    }

    /** Any thread. */
    Note.@Nullable Heap of(PeerId peer) {
        Received last = received.get(peer);
        return last == null ? null : last.note;
    }
}
