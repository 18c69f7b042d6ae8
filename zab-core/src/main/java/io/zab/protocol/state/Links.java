package io.zab.protocol.state;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.BootId;
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.PeerState;
import io.zab.message.StorageId;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The links to other peers and the latest state received over each. That state is dropped with the link (rule G1). */
public final class Links {
    /** One link that is up. */
    public static final class Link {
        public final PeerId peer;
        public final long number;
        public final StorageId storage;
        final BootId boot;
        /** The lower of the two peers' feature levels. */
        final int level;
        /** The peers in the other side's settings. */
        public final SortedSet<PeerId> listed;
        /** False if the other side is dial-only. */
        public final boolean listens;

        private final boolean startedWithData;

        private long lastHeard;

        /** Why {@link LinkMonitor} must close this link although it is not silent, or null. */
        private @Nullable String closeReason;

        /** The payload limit that the other side requests. */
        int payloadRequest = PayloadAgreement.UNKNOWN;

        /**
         * The peers that the other side hears. Null until it reports them; the handshake has shown that both ways work.
         */
        private @Nullable SortedSet<PeerId> heardByRemote;

        private Message.@Nullable Notify latest;

        /** Whether the last notification to the other side said that this peer is an established leader. */
        boolean announcedLeadership;

        /** Whether a notification waits for the next ping (rule O4). */
        boolean notificationDeferred;

        private boolean wantsCommittedBatches;

        /** Whether both ends can handle a {@code TimedPing}. */
        boolean carriesTimedPings;

        /** Whether a late ping has arrived that this peer has not reported yet. */
        boolean sawLatePing;

        /** The clean links that the other side has last reported. */
        SortedSet<PeerId> cleanAtRemote = Collections.emptySortedSet();

        public Link(PeerId peer, long number, Opening opening, int level, SortedSet<PeerId> listed, long now) {
            this.peer = peer;
            this.number = number;
            this.storage = opening.storage();
            this.boot = opening.boot();
            this.level = level;
            this.listed = listed;
            this.listens = listed.contains(peer);
            this.startedWithData = !opening.last().equals(Zxid.NONE);
            this.lastHeard = now;
        }

        public void onHeard(long now) {
            lastHeard = now;
        }

        public void onPing(SortedSet<PeerId> heard) {
            heardByRemote = heard;
        }

        public void allowTimedPings() {
            carriesTimedPings = true;
        }

        public void allowCommittedBatches() {
            wantsCommittedBatches = true;
        }

        /** Whether the other side has asked to be sent each batch only with its commit point. */
        public boolean wantsCommittedBatches() {
            return wantsCommittedBatches;
        }

        public void onNotify(Message.Notify notify) {
            heardByRemote = notify.heard();
            latest = notify;
        }

        public void forgetNotification() {
            latest = null;
        }

        public void setCloseReason(@Nullable String reason) {
            closeReason = reason;
        }

        public long lastHeard() {
            return lastHeard;
        }

        public @Nullable SortedSet<PeerId> heardByRemote() {
            return heardByRemote;
        }

        /** Returns the last notification from the other side, or null. */
        public Message.@Nullable Notify latest() {
            return latest;
        }

        @Nullable
        String closeReason() {
            return closeReason;
        }

        /** Whether the other side has reported a log that is not empty. */
        public boolean hasData() {
            return startedWithData || latest != null && !latest.own().last().equals(Zxid.NONE);
        }
    }

    private final TreeMap<PeerId, Link> links = new TreeMap<>();
    /** The links to peers that are not dial-only. Elections look only at these. */
    private final TreeMap<PeerId, Link> listening = new TreeMap<>();

    private final PeerId self;
    private final long timeoutNanos;

    Links(PeerId self, long timeoutNanos) {
        this.self = self;
        this.timeoutNanos = timeoutNanos;
    }

    public void add(Link link) {
        links.put(link.peer, link);
        if (link.listens) {
            listening.put(link.peer, link);
        }
    }

    /** Removes the link if it is the current one, and returns whether it was. */
    public boolean remove(PeerId peer, long number) {
        Link link = links.get(peer);
        if (link == null || link.number != number) {
            return false;
        }
        links.remove(peer);
        listening.remove(peer);
        return true;
    }

    public @Nullable Link to(PeerId peer) {
        return links.get(peer);
    }

    /** A peer that reports being the established leader of an epoch after {@code epoch}, or null. */
    public @Nullable PeerId establishedAfter(long epoch) {
        for (Link link : listening.values()) {
            Message.Notify latest = link.latest;
            if (latest != null && latest.state() == PeerState.LEADING_ESTABLISHED && latest.epoch() > epoch) {
                return link.peer;
            }
        }
        return null;
    }

    /**
     * Ranks a peer's state machine, from {@link ApplyHealth#BLOCKED} to {@link ApplyHealth#HEALTHY}.
     */
    public int applyRank(PeerId peer) {
        return Math.min(ApplyHealth.HEALTHY, priority(peer));
    }

    /** The election priority that a peer last reported, or the lowest of a healthy peer. */
    public int priority(PeerId peer) {
        Link link = links.get(peer);
        return link == null || link.latest == null
                ? ApplyHealth.HEALTHY
                : link.latest.own().priority();
    }

    public Collection<Link> all() {
        return links.values();
    }

    public Collection<Link> listening() {
        return listening.values();
    }

    /** A copy of the connected peers' ids. */
    TreeSet<PeerId> peers() {
        return new TreeSet<>(links.navigableKeySet());
    }

    public boolean isAtLevelOne(PeerId peer) {
        Link link = links.get(peer);
        return link != null && link.level == 1;
    }

    /**
     * The heard peers to report to {@code receiver}. Other dial-only peers are left out, or the traffic would grow with
     * the square of their number.
     */
    SortedSet<PeerId> heardFor(PeerId receiver, long now) {
        SortedSet<PeerId> heard = recentlyHeard(now);
        Link link = links.get(receiver);
        if (link != null && now - link.lastHeard <= timeoutNanos) {
            heard.add(receiver);
        }
        return heard;
    }

    /** The listening peers heard from within the link timeout. */
    public SortedSet<PeerId> recentlyHeard(long now) {
        TreeSet<PeerId> heard = new TreeSet<>();
        for (Link link : listening.values()) {
            if (now - link.lastHeard <= timeoutNanos) {
                heard.add(link.peer);
            }
        }
        return heard;
    }

    /** Whether this peer, or a listening peer that it hears, has heard from {@code peer} within the link timeout. */
    boolean isHeardByAnyPeer(PeerId peer, long now) {
        return listening.values().stream()
                .filter(link -> now - link.lastHeard <= timeoutNanos)
                .anyMatch(link ->
                        link.peer.equals(peer) || (link.heardByRemote != null && link.heardByRemote.contains(peer)));
    }

    /**
     * Whether each side hears the other. Votes over one-way links could elect a leader that cannot lead (see the guards
     * in {@code Looking}).
     */
    public boolean isConnectedBothWays(Link link, long now) {
        return now - link.lastHeard <= timeoutNanos
                && (link.heardByRemote == null || link.heardByRemote.contains(self));
    }

    /** Returns false for a peer without a link. */
    public boolean isConnectedBothWays(PeerId peer, long now) {
        Link link = to(peer);
        return link != null && isConnectedBothWays(link, now);
    }
}
