package io.zab.protocol.control;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs both ways of activating a version: {@link MountActivation} by itself, and {@link VersionRequests} on request. */
final class Activations {
    private static final long WARN_AFTER_NANOS = Duration.ofSeconds(10).toNanos();

    final MountActivation automatic;
    final VersionRequests requests;
    private final PeerId self;
    private final ControlEffects effects;

    /** The ids that have ever registered, in at most 8 KiB. Until {@link #reconnectedAtNanos}, an absent one may be a running observer. */
    private final BitSet registered = new BitSet();

    /** Since when each linked peer has had the chance to register. */
    private final Map<PeerId, Long> linkedAtNanos = new TreeMap<>();

    /** Why a voter holds a version back, by mount id. */
    private volatile Map<Integer, String> held = Collections.emptyMap();

    private final long reconnectNanos;
    private final long reconnectedAtNanos;
    private long warnAtNanos;

    /** Whether each automatic version is active or held back. */
    private boolean settled;

    private boolean hasMetOlderObserver;

    Activations(ControlSettings settings, ControlEffects effects, long now) {
        this.self = settings.self();
        this.effects = effects;
        this.automatic = new MountActivation(
                settings.listed(),
                settings.activatable().stream()
                        .map(ControlSettings.Mounted::automatic)
                        .toList());
        // Otherwise a new cluster would pass through version 1, and might hold the next one back.
        settings.mounts().stream()
                .filter(ControlSettings.Mounted::isZabs)
                .forEach(mount -> automatic.startWith(mount.own()));
        this.reconnectNanos = settings.reconnectNanos();
        this.requests = new VersionRequests(settings);
        this.reconnectedAtNanos = now + settings.reconnectNanos();
        this.warnAtNanos = now + WARN_AFTER_NANOS;
        publishPending();
    }

    void hold(Map<Integer, String> reasons) {
        if (!reasons.equals(held)) {
            held = reasons;
            publishPending();
        }
    }

    /** Any thread. */
    @Nullable
    String describeHold(int mount) {
        return held.get(mount);
    }

    String describeMissing(int mount, int version) {
        String problem = effects.schemaProblem(mount, version);
        return problem != null
                ? "version " + version + " of mount " + mount + " stays inactive: " + problem
                : held.getOrDefault(mount, automatic.describeMissing(mount, version));
    }

    /** Whether every running observer has had the time to connect to this process. */
    boolean haveObserversReconnected(long now) {
        return now - reconnectedAtNanos >= 0;
    }

    /** Whether an observer has replied that it does not know the records' format. */
    boolean hasMetOlderObserver() {
        return hasMetOlderObserver;
    }

    boolean hasRegistered(PeerId peer) {
        return registered.get(peer.value());
    }

    Stream<PeerId> registered() {
        return registered.stream().mapToObj(PeerId::of);
    }

    void onLinkUp(PeerId peer, long now) {
        linkedAtNanos.put(peer, now);
    }

    void onLinkDown(PeerId peer) {
        linkedAtNanos.remove(peer);
        automatic.onLinkDown(peer);
    }

    void onAnnouncement(PeerId peer, Announcement.OfMount announcement) {
        requests.onAnnouncement(peer, announcement);
        MountVersion theirs = announcement.mount();
        hasMetOlderObserver |= theirs.isRecordFormat() && theirs.version() == MountVersion.SKIPS;
        if (!theirs.isRecordFormat() || peer.equals(self) || linkedAtNanos.containsKey(peer)) {
            automatic.onAnnouncement(peer, theirs);
        }
        publishPending();
    }

    void onRegistration(PeerId peer) {
        registered.set(peer.value());
        automatic.onRegistration(peer);
        requests.forEach(RequestedActivation::forgetReplies);
        publishPending();
    }

    void onRestore(List<PeerId> peers) {
        peers.forEach(peer -> registered.set(peer.value()));
        automatic.onRestore();
        requests.forEach(RequestedActivation::forgetReplies);
        publishPending();
    }

    void onActive(MountVersion active) {
        automatic.onActive(active);
        requests.forEach(each -> each.onActive(active));
        publishPending();
    }

    void advance(PeerStatus status, long now) {
        if (!status.ready()) {
            linkedAtNanos.replaceAll((_, _) -> now);
        }
        requests.advance(status, () -> awaitedObservers(status.members(), now), held.keySet(), now, effects);
        if (!settled) {
            followVoters(status.members(), now);
        }
        if (settled || !status.ready()) {
            warnAtNanos = now + WARN_AFTER_NANOS; // Time without a leader is not the fault of a missing mount.
            return;
        }
        if (!status.members().observers().contains(self)) {
            automatic.poll(now).forEach(proposal -> propose(proposal, status, now));
        }
        if (now - warnAtNanos >= 0) {
            warnAtNanos = now + 6 * WARN_AFTER_NANOS;
            awaitedMounts().forEach(mount -> effects.warn(describeMissing(mount.id(), mount.version())));
        }
    }

    boolean isIdle() {
        return settled && requests.isIdle();
    }

    /** An observer that the leader has never admitted cannot reply, and has served nothing. It gets a limited time. */
    private List<PeerId> awaitedObservers(PeerMembers members, long now) {
        return members.observers().stream()
                .filter(peer -> hasRegistered(peer) || now - linkedAtNanos.getOrDefault(peer, now) < reconnectNanos)
                .toList();
    }

    /** During a change, both the old and the new voters must have a mount, because either set may end up deciding. */
    private void followVoters(PeerMembers members, long now) {
        Set<PeerId> voters = new TreeSet<>(members.voters());
        voters.addAll(members.pendingVoters());
        if (automatic.setMembers(voters, awaitedObservers(members, now))) {
            publishPending();
        }
    }

    private void propose(MountActivation.Proposal record, PeerStatus status, long now) {
        if (held.containsKey(record.mount().id())) {
            return;
        }
        PeerMembers members = status.members();
        // Only the leader is connected to every observer that follows the log.
        boolean leads = status.role() == Role.LEADING;
        if (record.announcement()) {
            boolean asks = leads && !members.observers().isEmpty();
            effects.announce(asks ? new Announcement.Request(record.mount()) : new Announcement.Runs(record.mount()));
        } else if (leads && (haveObserversReconnected(now) || includesAllRegistered(members))) {
            effects.activate(record.mount());
        }
    }

    private boolean includesAllRegistered(PeerMembers members) {
        return registered()
                .allMatch(peer ->
                        members.voters().contains(peer) || members.observers().contains(peer));
    }

    /** The records work without their new format, so no start waits for it, and a rollout is no reason for a warning. */
    private List<MountVersion> awaitedMounts() {
        return automatic.pending().stream()
                .filter(mount -> !mount.isRecordFormat())
                .toList();
    }

    private void publishPending() {
        settled = automatic.pending().stream().allMatch(mount -> held.containsKey(mount.id()));
        List<MountVersion> pending = awaitedMounts();
        effects.mountsPending(
                pending.isEmpty()
                        ? null
                        : describeMissing(
                                pending.getFirst().id(), pending.getFirst().version()));
    }
}
