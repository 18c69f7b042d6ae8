package io.zab.runtime;

import io.zab.PeerId;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.control.Announcement;
import io.zab.protocol.control.MountVersion;
import io.zab.protocol.control.RequestedActivation;
import io.zab.runtime.mount.MountSpec;
import io.zab.runtime.status.StatusBoard;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Runs a {@link RequestedActivation} for each mount whose version needs a request. On an observer, it also answers the
 * requests for all other mounts.
 */
final class VersionRequests {
    /** A request, a reply and an activation. */
    private static final int PERMITS_PER_MOUNT = 3;

    private static final class Entry {
        final RequestedActivation activation;
        final int automatic;
        final AtomicBoolean requested = new AtomicBoolean();
        volatile String missing = "its activation has only just been requested";

        Entry(PeerId self, MountSpec mount) {
            activation = new RequestedActivation(self, mount.descriptor());
            automatic = mount.automatic().version();
        }
    }

    private final Map<Integer, Entry> entries = new HashMap<>();
    private final Map<Integer, MountVersion> unanswered = new TreeMap<>();
    private final List<MountSpec> mounts;
    private final StatusBoard board;

    VersionRequests(NodeConfig config, StatusBoard board) {
        this.board = board;
        this.mounts = config.mounts();
        config.mounts().stream()
                .filter(VersionRequests::needsRequest)
                .forEach(mount -> entries.put(mount.id(), new Entry(config.self(), mount)));
    }

    private static boolean needsRequest(MountSpec mount) {
        return mount.automatic().version() < mount.version();
    }

    static int permits(NodeConfig config) {
        return PERMITS_PER_MOUNT
                * (int) config.mounts().stream()
                        .filter(VersionRequests::needsRequest)
                        .count();
    }

    // ---- Any thread

    /** Returns whether this is the first request since the last round. */
    boolean request(int mount) {
        Entry entry = entries.get(mount);
        return entry != null && !entry.requested.getAndSet(true);
    }

    void requestIfNeededFor(int mount, int version) {
        Entry entry = entries.get(mount);
        if (entry != null && version > entry.automatic) {
            entry.requested.set(true);
        }
    }

    String describeMissing(int mount) {
        String notReady = board.notReadyReason();
        if (notReady != null) {
            return board.nodeLabel() + " is not ready: " + notReady;
        }
        Entry entry = entries.get(mount);
        return entry == null ? "not every voter has announced the version yet" : entry.missing;
    }

    // ---- Protocol thread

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
        MountVersion own = mounts.stream()
                .map(MountSpec::descriptor)
                .filter(wanted::isSameMount)
                .findAny()
                .orElse(new MountVersion(wanted.id(), wanted.name(), MountVersion.SKIPS));
        return new Announcement.Reply(own, List.of());
    }

    void advance(long now, Consumer<Announcement> announce, Consumer<MountVersion> activate) {
        if (!unanswered.isEmpty() && board.peer().ready()) {
            if (board.isObserver()) {
                unanswered.values().forEach(wanted -> announce.accept(replyTo(wanted)));
            }
            unanswered.clear();
        }
        for (Entry entry : entries.values()) {
            RequestedActivation activation = entry.activation;
            if (entry.requested.get()) {
                entry.requested.set(false);
                activation.request(now);
            }
            if (activation.isIdle() || !board.peer().ready()) {
                continue;
            }
            PeerMembers members = board.peer().members();
            Set<PeerId> voters = new TreeSet<>(members.voters());
            voters.addAll(members.pendingVoters());
            activation.poll(members.observers(), now).forEach(announce);
            MountVersion common = activation.takeActivation(voters);
            if (common != null) {
                activate.accept(common);
            }
            entry.missing = activation.describeMissing(voters);
        }
    }
}
