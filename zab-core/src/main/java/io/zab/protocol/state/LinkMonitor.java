package io.zab.protocol.state;

import io.zab.PeerId;
import io.zab.protocol.Mark;
import java.util.ArrayList;
import java.util.List;

/** Pings every link once per heartbeat interval and finds the links that have gone silent. */
public final class LinkMonitor {
    private final PeerContext context;
    private long pingAt;

    LinkMonitor(PeerContext context) {
        this.context = context;
    }

    /** The silence after which a link is closed. A half-open connection would otherwise stay silent forever. */
    private long silenceMaxNanos() {
        return 2 * context.settings.timings().followerTimeout().toNanos();
    }

    /** Sends the pings and deferred notifications if they are due, and returns the links to close. Called once per round. */
    public List<Links.Link> ping(PeerRole role) {
        if (context.protocolNanos() - pingAt < 0) {
            return List.of();
        }
        pingAt =
                context.protocolNanos() + context.settings.timings().heartbeat().toNanos();
        context.linkQuality.advance(role.leader());
        List<Links.Link> silent = new ArrayList<>();
        for (Links.Link link : context.links.all()) {
            if (context.protocolNanos() >= link.pingedUntil) {
                context.send(link.peer, context.linkQuality.takePing(link));
            }
            if (link.notificationDeferred) {
                context.notifier.sendNow(link, role);
            }
            if (context.protocolNanos() - link.lastHeard() > silenceMaxNanos() || link.closeReason() != null) {
                silent.add(link);
            }
        }
        return silent;
    }

    /**
     * Sends a link's ping now, so that it shares a packet with a heartbeat or its reply (rule O7). The timer takes over
     * again if the next heartbeat is a quarter of an interval late.
     */
    public void pingNow(PeerId peer) {
        Links.Link link = context.links.to(peer);
        if (link != null) {
            long interval = context.settings.timings().heartbeat().toNanos();
            link.pingedUntil = context.protocolNanos() + interval + interval / 4;
            context.send(peer, context.linkQuality.takePing(link));
        }
    }

    public long nanosUntilPing() {
        return context.links.all().isEmpty() ? Long.MAX_VALUE : pingAt - context.protocolNanos();
    }

    /** Closes a link that {@link #ping} has returned, and returns the reason. */
    public String disconnect(Links.Link link) {
        if (link.closeReason() != null) {
            context.effects.disconnect(link.peer, link.number, link.closeReason());
            return link.closeReason();
        }
        context.effects.mark(Mark.SILENT_LINK_BROKEN);
        context.effects.disconnect(link.peer, link.number, "silent for " + silenceMaxNanos() / 1_000_000 + " ms");
        return "silent";
    }
}
