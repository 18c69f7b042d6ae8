package io.zab.protocol;

import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.message.PeerState;
import io.zab.message.StorageId;
import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The links to other peers and the latest state received over each. That state is dropped with the link (rule G1). */
final class Links {
    /** One link that is up. */
    static final class Link {
        final PeerId peer;
        final long number;
        final StorageId storage;
        long lastHeard;
        /**
         * The peers that the other side hears. Null until it reports them; the handshake has shown that both ways work.
         */
        @Nullable
        SortedSet<PeerId> heardByRemote;

        Message.@Nullable Notify latest;

        Link(PeerId peer, long number, StorageId storage, long now) {
            this.peer = peer;
            this.number = number;
            this.storage = storage;
            this.lastHeard = now;
        }
    }

    private final TreeMap<PeerId, Link> links = new TreeMap<>();
    private final PeerId self;
    private final long timeoutNanos;

    Links(PeerId self, long timeoutNanos) {
        this.self = self;
        this.timeoutNanos = timeoutNanos;
    }

    void add(Link link) {
        links.put(link.peer, link);
    }

    /** Removes the link if it is the current one, and returns whether it was. */
    boolean remove(PeerId peer, long number) {
        Link link = links.get(peer);
        return link != null && link.number == number && links.remove(peer) != null;
    }

    @Nullable
    Link to(PeerId peer) {
        return links.get(peer);
    }

    /** A peer that reports being the established leader of an epoch after {@code epoch}, or null. */
    @Nullable
    PeerId establishedAfter(long epoch) {
        for (Link link : links.values()) {
            Message.Notify latest = link.latest;
            if (latest != null && latest.state() == PeerState.LEADING_ESTABLISHED && latest.epoch() > epoch) {
                return link.peer;
            }
        }
        return null;
    }

    /**
     * Ranks a peer's state machine: {@link ApplyHealth#BLOCKED}, {@link ApplyHealth#RECOVERED}, or one above that if it
     * is healthy.
     */
    int applyRank(PeerId peer) {
        Link link = links.get(peer);
        int healthy = ApplyHealth.RECOVERED + 1;
        return link == null || link.latest == null
                ? healthy
                : Math.min(healthy, link.latest.own().priority());
    }

    Collection<Link> all() {
        return links.values();
    }

    /** The peers heard from within the link timeout. */
    SortedSet<PeerId> recentlyHeard(long now) {
        TreeSet<PeerId> heard = new TreeSet<>();
        for (Link link : links.values()) {
            if (now - link.lastHeard <= timeoutNanos) {
                heard.add(link.peer);
            }
        }
        return heard;
    }

    /**
     * Whether each side hears the other. Votes over one-way links could elect a leader that cannot lead (see the guards
     * in {@link Looking}).
     */
    boolean isConnectedBothWays(Link link, long now) {
        return now - link.lastHeard <= timeoutNanos
                && (link.heardByRemote == null || link.heardByRemote.contains(self));
    }
}
