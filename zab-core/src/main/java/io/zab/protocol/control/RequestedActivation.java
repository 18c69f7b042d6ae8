package io.zab.protocol.control;

import io.zab.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Activates a version of one mount only when a node asks for it, and only if no running node would stop.
 *
 * <p>The requesting node announces a request once a second. Each node that applies it replies with its own version and
 * its connected observers. Once all voters, and all observers that they name, have replied, the requesting node
 * proposes the lowest of their versions. Without a request, nothing is written.
 */
final class RequestedActivation {
    /** A request lapses unless it is repeated within this time. */
    static final long REQUEST_NANOS = 3 * MountActivation.REPEAT_NANOS;

    private final PeerId self;
    private final MountVersion own;
    private final Map<PeerId, Announcement.Reply> replies = new LinkedHashMap<>();
    private Collection<PeerId> ownObservers = List.of();
    private int active;
    private boolean requesting;
    private boolean requestSent;
    private boolean requestApplied;
    private long requestedAt;
    private long announceAt;
    private boolean replyDue;
    private boolean activationProposed;

    RequestedActivation(PeerId self, MountVersion own) {
        this.self = self;
        this.own = own;
    }

    MountVersion own() {
        return own;
    }

    void request(long nowNanos) {
        if (!requesting) {
            requesting = true;
            announceAt = nowNanos;
        }
        requestedAt = nowNanos;
    }

    void onAnnouncement(PeerId peer, Announcement.OfMount announcement) {
        MountVersion theirs = announcement.mount();
        if (theirs.id() != own.id() || !theirs.name().equals(own.name())) {
            return;
        }
        switch (announcement) {
            case Announcement.Request _ -> {
                if (theirs.version() > active) {
                    replyDue = true;
                    // Earlier replies may be replayed ones, whose lists of observers are out of date.
                    requestApplied |= requestSent && peer.equals(self);
                }
            }
            case Announcement.Reply reply -> {
                if (requestApplied) {
                    replies.put(peer, reply);
                }
            }
            case Announcement.Runs _ -> {}
        }
    }

    /** Ends this node's request. A voter also withholds its reply, without which no other node activates the version. */
    void hold(boolean voter) {
        endRequest();
        replyDue &= !voter;
    }

    private void endRequest() {
        requesting = false;
        requestSent = false;
        requestApplied = false;
        replies.clear();
    }

    /** Call it when a process may have registered. It may run other code, or be an observer that no reply names. */
    void forgetReplies() {
        replies.clear();
    }

    void onActive(MountVersion activated) {
        if (activated.id() == own.id()) {
            active = Math.max(active, activated.version());
        }
    }

    boolean isIdle() {
        return !requesting && !replyDue;
    }

    /** Returns what to announce now. Call it only while the node is ready. */
    List<Announcement.OfMount> poll(Collection<PeerId> observers, long nowNanos) {
        ownObservers = observers;
        List<Announcement.OfMount> due = new ArrayList<>();
        if (requesting && (active >= own.version() || nowNanos - requestedAt > REQUEST_NANOS)) {
            endRequest();
        }
        if (requesting && nowNanos - announceAt >= 0) {
            announceAt = nowNanos + MountActivation.REPEAT_NANOS;
            activationProposed = false;
            requestSent = true;
            due.add(new Announcement.Request(own));
        }
        if (replyDue) {
            replyDue = false;
            due.add(new Announcement.Reply(own, List.copyOf(observers)));
        }
        return due;
    }

    /** Returns the activation to propose now, or null. Call it after {@link #poll}. */
    @Nullable
    MountVersion takeActivation(Collection<PeerId> voters) {
        int common = needed(voters).stream().mapToInt(this::versionOf).reduce(own.version(), Math::min);
        if (!requesting || activationProposed || common <= active) {
            return null;
        }
        activationProposed = true;
        return new MountVersion(own.id(), own.name(), common);
    }

    /** Explains why the requested version is not active, for an error message. */
    String describeMissing(Collection<PeerId> voters) {
        SortedSet<PeerId> missing = needed(voters);
        missing.removeIf(peer -> versionOf(peer) >= own.version());
        // Until this node's own reply is committed, the lack of the others shows only that commits are slow.
        return "version " + own.version() + " of " + own.label() + " is not active yet: "
                + (missing.isEmpty() || missing.contains(self)
                        ? "its activation has not been committed"
                        : "peers " + missing + " have not confirmed that they run it. Every voter must be running, and"
                                + " every voter and connected observer must be upgraded");
    }

    private int versionOf(PeerId peer) {
        Announcement.Reply reply = replies.get(peer);
        return reply == null ? 0 : reply.mount().version();
    }

    private SortedSet<PeerId> needed(Collection<PeerId> voters) {
        SortedSet<PeerId> needed = new TreeSet<>(voters);
        needed.add(self);
        needed.addAll(ownObservers);
        for (PeerId voter : voters) {
            Announcement.Reply reply = replies.get(voter);
            if (reply != null) {
                needed.addAll(reply.observers());
            }
        }
        needed.removeIf(
                peer -> !voters.contains(peer) && replies.containsKey(peer) && versionOf(peer) == MountVersion.SKIPS);
        return needed;
    }
}
