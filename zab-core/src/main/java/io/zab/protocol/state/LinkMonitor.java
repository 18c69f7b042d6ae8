package io.zab.protocol.state;

import io.zab.protocol.Mark;
import java.util.ArrayList;
import java.util.List;

/** Pings every link at each {@link Beat}, and finds the links that have gone silent. */
public final class LinkMonitor {
    private final PeerContext context;
    private long pingedBeat;

    /** No link can have been silent for too long before this protocol time. */
    private long silenceCheckAt;

    LinkMonitor(PeerContext context) {
        this.context = context;
    }

    /** The silence after which a link is closed. A half-open connection would otherwise stay silent forever. */
    private long silenceMaxNanos() {
        return 2 * context.settings.timings().followerTimeout().toNanos();
    }

    /** Grades the links if a beat is due. Called at the start of each full round, so that a leader can act in the same one. */
    public void grade(PeerRole role) {
        if (pingedBeat != context.beat.number()) {
            context.linkQuality.advance(role.leader());
        }
    }

    /** Sends the pings and deferred notifications if a beat is due, and returns the links to close. Called in each full round. */
    public List<Links.Link> ping(PeerRole role) {
        if (!isDue()) {
            return List.of();
        }
        if (pingedBeat != context.beat.number()) {
            pingedBeat = context.beat.number();
            for (Links.Link link : context.links.all()) {
                context.send(link.peer, context.linkQuality.takePing(link));
                if (link.notificationDeferred) {
                    context.notifier.sendNow(link, role);
                }
            }
        }
        return findSilent();
    }

    /**
     * A link is closed when its limit expires, and not at the next beat. Otherwise the phases of the peers would decide which of a
     * follower's links outlast its outage, and the leader could find its own closed beside a working one.
     */
    private List<Links.Link> findSilent() {
        List<Links.Link> silent = new ArrayList<>();
        long oldestHeard = context.protocolNanos();
        for (Links.Link link : context.links.all()) {
            if (context.protocolNanos() - link.lastHeard() > silenceMaxNanos() || link.closeReason() != null) {
                silent.add(link);
            } else {
                oldestHeard = Math.min(oldestHeard, link.lastHeard());
            }
        }
        silenceCheckAt = oldestHeard + silenceMaxNanos() + 1;
        return silent;
    }

    /** Whether {@link #ping} has work in this round. */
    public boolean isDue() {
        return pingedBeat != context.beat.number() || context.protocolNanos() >= silenceCheckAt;
    }

    /** Returns when {@link #ping} next has work, from the start of a round that has called it. */
    public long nanosUntilDue() {
        return Math.min(context.beat.nanosUntilNext(), silenceCheckAt - context.protocolNanos());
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
