package io.zab.protocol.control;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Runs both ways of activating a version: {@link MountActivation} by itself, and {@link VersionRequests} on request. */
final class Activations {
    private static final long WARN_AFTER_NANOS = Duration.ofSeconds(10).toNanos();

    final MountActivation automatic;
    final VersionRequests requests;
    private final PeerId self;
    private final ControlEffects effects;

    /** The ids that have ever registered, in at most 8 KiB. Until {@link #reconnectedAtNanos}, an absent one may be a running observer. */
    private final BitSet registered = new BitSet();

    private final long reconnectedAtNanos;
    private long warnAtNanos;
    private boolean allActive;

    Activations(ControlSettings settings, ControlEffects effects, long now) {
        this.self = settings.self();
        this.effects = effects;
        this.automatic = new MountActivation(
                settings.listed(),
                settings.mounts().stream()
                        .map(ControlSettings.Mounted::automatic)
                        .toList());
        this.requests = new VersionRequests(settings);
        this.reconnectedAtNanos = now + settings.reconnectNanos();
        this.warnAtNanos = now + WARN_AFTER_NANOS;
        publishPending();
    }

    void onAnnouncement(PeerId peer, Announcement.OfMount announcement) {
        requests.onAnnouncement(peer, announcement);
        automatic.onAnnouncement(peer, announcement.mount());
        publishPending();
    }

    void onRegistration(PeerId peer) {
        registered.set(peer.value());
        automatic.onRegistration(peer);
        requests.forEach(each -> each.onRegistration(peer));
        publishPending();
    }

    void onRestore(List<PeerId> peers) {
        peers.forEach(peer -> registered.set(peer.value()));
        automatic.onRestore();
        requests.forEach(RequestedActivation::onRestore);
        publishPending();
    }

    void onActive(MountVersion active) {
        automatic.onActive(active);
        requests.forEach(each -> each.onActive(active));
        publishPending();
    }

    void advance(PeerStatus status, long now) {
        requests.advance(status, now, effects::announce, effects::activate);
        if (!allActive) {
            followVoters(status.members());
        }
        if (allActive || !status.ready()) {
            warnAtNanos = now + WARN_AFTER_NANOS; // Time without a leader is not the fault of a missing mount.
            return;
        }
        if (!status.members().observers().contains(self)) {
            automatic.poll(now).forEach(proposal -> propose(proposal, status, now));
        }
        if (now - warnAtNanos >= 0) {
            warnAtNanos = now + 6 * WARN_AFTER_NANOS;
            automatic.pending().forEach(mount -> effects.warn(automatic.describeMissing(mount.id(), mount.version())));
        }
    }

    boolean isIdle() {
        return allActive && requests.isIdle();
    }

    /** During a change, both the old and the new voters must have a mount, because either set may end up deciding. */
    private void followVoters(PeerMembers members) {
        Set<PeerId> voters = new TreeSet<>(members.voters());
        voters.addAll(members.pendingVoters());
        if (automatic.setMembers(voters, members.observers())) {
            publishPending();
        }
    }

    private void propose(MountActivation.Proposal record, PeerStatus status, long now) {
        PeerMembers members = status.members();
        // Only the leader is connected to every observer that follows the log.
        boolean leads = status.role() == Role.LEADING;
        if (record.announcement()) {
            boolean asks = leads && !members.observers().isEmpty();
            effects.announce(asks ? new Announcement.Request(record.mount()) : new Announcement.Runs(record.mount()));
        } else if (leads && (now - reconnectedAtNanos >= 0 || includesAllRegistered(members))) {
            effects.activate(record.mount());
        }
    }

    private boolean includesAllRegistered(PeerMembers members) {
        return registered.stream()
                .mapToObj(PeerId::of)
                .allMatch(peer ->
                        members.voters().contains(peer) || members.observers().contains(peer));
    }

    private void publishPending() {
        List<MountVersion> pending = automatic.pending();
        allActive = pending.isEmpty();
        effects.mountsPending(
                allActive
                        ? null
                        : automatic.describeMissing(
                                pending.get(0).id(), pending.get(0).version()));
    }
}
