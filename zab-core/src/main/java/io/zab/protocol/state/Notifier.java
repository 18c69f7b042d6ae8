package io.zab.protocol.state;

import io.zab.message.Message;
import io.zab.message.PeerState;

/**
 * Sends this peer's state to connected peers in {@code Notify} messages.
 *
 * <p>A dial-only observer acts only on the state of an established leader, and only that leader acts on the observer's.
 * Other notifications over such a link wait for the next ping, so that observers do not slow an election (rule O4).
 */
public final class Notifier {
    private final PeerContext context;

    Notifier(PeerContext context) {
        this.context = context;
    }

    public void sendToAll(PeerRole role) {
        for (Links.Link link : context.links.all()) {
            send(link, role);
        }
    }

    public void send(Links.Link link, PeerRole role) {
        if (link.listens && context.settings.listens() || involvesLeader(link, role)) {
            sendNow(link, role);
        } else {
            link.notificationDeferred = true;
        }
    }

    /** Whether either side is an established leader, or the other side still takes this peer for one. */
    private static boolean involvesLeader(Links.Link link, PeerRole role) {
        return role.state() == PeerState.LEADING_ESTABLISHED
                || link.announcedLeadership
                || link.latest() != null && link.latest().state() == PeerState.LEADING_ESTABLISHED;
    }

    public void sendNow(Links.Link link, PeerRole role) {
        link.announcedLeadership = role.state() == PeerState.LEADING_ESTABLISHED;
        link.notificationDeferred = false;
        context.send(
                link.peer,
                new Message.Notify(
                        role.state(),
                        context.credentials(),
                        role.vote(),
                        role.candidate(),
                        context.links.heardFor(link.peer, context.protocolNanos()),
                        role.leader(),
                        role.epoch(),
                        context.history.committedPlace()));
    }
}
