package io.zab.protocol.control;

import io.zab.PeerId;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs a {@link RequestedActivation} for each mount whose version needs a request. On an observer, it also answers the
 * requests for all other mounts.
 */
final class VersionRequests {
    private static final class Entry {
        final RequestedActivation activation;
        final int automatic;
        boolean requested;
        volatile String missing = "its activation has only just been requested";

        Entry(PeerId self, ControlSettings.Mounted mount) {
            activation = new RequestedActivation(self, mount.own());
            automatic = mount.automatic().version();
        }
    }

    private final Map<Integer, Entry> entries = new TreeMap<>();

    /** In the order of the requests, which is the order in which the leader wants to activate the mounts. */
    private final Map<Integer, MountVersion> unanswered = new LinkedHashMap<>();

    private final ControlSettings settings;

    VersionRequests(ControlSettings settings) {
        this.settings = settings;
        settings.mounts().stream()
                .filter(ControlSettings.Mounted::needsRequest)
                .forEach(mount -> entries.put(mount.own().id(), new Entry(settings.self(), mount)));
    }

    void requestIfNeededFor(int mount, int version) {
        Entry entry = entries.get(mount);
        if (entry != null && version > entry.automatic) {
            entry.requested = true;
        }
    }

    /** Any thread. */
    String describeMissing(int mount) {
        Entry entry = entries.get(mount);
        return entry == null ? "not every voter has announced the version yet" : entry.missing;
    }

    boolean isIdle() {
        return entries.values().stream().allMatch(entry -> entry.activation.isIdle());
    }

    void forEach(Consumer<RequestedActivation> action) {
        entries.values().forEach(entry -> action.accept(entry.activation));
    }

    void onAnnouncement(PeerId peer, Announcement.OfMount announcement) {
        forEach(each -> each.onAnnouncement(peer, announcement));
        MountVersion wanted = announcement.mount();
        Entry entry = entries.get(wanted.id());
        if (announcement instanceof Announcement.Request
                && (entry == null || !entry.activation.own().isSameMount(wanted))) {
            unanswered.put(wanted.id(), wanted);
        }
    }

    private Announcement replyTo(MountVersion wanted) {
        if (wanted.isRecordFormat()) {
            return new Announcement.Reply(MountVersion.RECORD_FORMAT, List.of()); // Also without a record.
        }
        MountVersion own = settings.mounts().stream()
                .map(ControlSettings.Mounted::own)
                .filter(wanted::isSameMount)
                .findAny()
                .orElse(new MountVersion(wanted.id(), wanted.name(), MountVersion.SKIPS));
        return new Announcement.Reply(own, List.of());
    }

    void advance(
            PeerStatus status, Supplier<List<PeerId>> observers, Set<Integer> held, long now, ControlEffects effects) {
        if (!unanswered.isEmpty() && status.ready()) {
            if (status.members().observers().contains(settings.self())) {
                unanswered.values().forEach(wanted -> effects.announce(replyTo(wanted)));
            }
            unanswered.clear();
        }
        for (Entry entry : entries.values()) {
            RequestedActivation activation = entry.activation;
            if (entry.requested) {
                entry.requested = false;
                activation.request(now);
            }
            if (activation.isIdle() || !status.ready()) {
                continue;
            }
            PeerMembers members = status.members();
            Set<PeerId> voters = new TreeSet<>(members.voters());
            voters.addAll(members.pendingVoters());
            if (held.contains(activation.own().id())) {
                activation.hold(voters.contains(settings.self()));
            }
            activation.poll(observers.get(), now).forEach(effects::announce);
            MountVersion common = activation.takeActivation(voters);
            if (common != null) {
                effects.activate(common);
            }
            entry.missing = activation.describeMissing(voters);
        }
    }
}
