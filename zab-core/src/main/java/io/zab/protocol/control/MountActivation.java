package io.zab.protocol.control;

import io.zab.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Decides when a mount version may become active: when every voter has announced that it runs it.
 *
 * <p>An announcement is the payload of a no-op record, which versions without mounts ignore. Announcements are not
 * replicated state, so a node repeats its own until its version is active. A peer's registration record erases its
 * announcements, because its new process may run other code. A connected observer holds up an activation until it
 * has replied that it runs the version or skips the mount.
 *
 * <p><b>Invariant (rule C17):</b> {@link MountVersion#RECORD_FORMAT} is proposed only while every voter is connected, and it and
 * every connected observer have announced the format. An observer that would skip it runs an older zab, and has not consented.
 */
final class MountActivation {
    static final long REPEAT_NANOS = 1_000_000_000;

    /** A record that this node should propose: an announcement, or else an activation. */
    record Proposal(MountVersion mount, boolean announcement) {}

    private static final class Progress {
        final MountVersion own;
        final Map<PeerId, Integer> announced = new LinkedHashMap<>();
        /** The highest version for the first activation. */
        MountVersion first;

        int active;
        /** The highest version whose activation was proposed since the last announcement. */
        int requested;

        boolean announcedOnce;
        long announcedAt;

        Progress(MountVersion own) {
            this.own = own;
            this.first = own;
        }
    }

    /** The records' format comes first, so that a new cluster has it before any record takes a write. */
    private final Map<Integer, Progress> mounts =
            new TreeMap<>(Comparator.comparingInt(id -> id == MountVersion.RECORD_FORMAT.id() ? -1 : id));

    private List<PeerId> voters;
    private List<PeerId> observers = List.of();

    MountActivation(Collection<PeerId> voters, List<MountVersion> own) {
        this.voters = List.copyOf(voters);
        own.forEach(mount -> mounts.put(mount.id(), new Progress(mount)));
    }

    /** Lets a mount's first activation reach this version, although later ones need a request for it. */
    void startWith(MountVersion first) {
        Objects.requireNonNull(mounts.get(first.id())).first = first;
    }

    /** Sets the nodes whose announcements are needed, and returns whether they have changed. */
    boolean setMembers(Collection<PeerId> currentVoters, Collection<PeerId> currentObservers) {
        if (List.copyOf(currentVoters).equals(voters)
                && List.copyOf(currentObservers).equals(observers)) {
            return false;
        }
        voters = List.copyOf(currentVoters);
        observers = List.copyOf(currentObservers);
        mounts.values().forEach(mount -> mount.announced.keySet().removeIf(peer -> !isMember(peer)));
        return true;
    }

    private boolean isMember(PeerId peer) {
        return voters.contains(peer) || observers.contains(peer);
    }

    /** Returns the highest version whose activation leaves an observer running. */
    private static int toleratedBy(PeerId observer, Progress mount) {
        Integer version = mount.announced.get(observer);
        if (version == null) {
            return 0;
        }
        return version == MountVersion.SKIPS && !mount.own.isRecordFormat() ? Integer.MAX_VALUE : version;
    }

    void onAnnouncement(PeerId peer, MountVersion announced) {
        Progress mount = mounts.get(announced.id());
        if (mount != null && isMember(peer) && mount.own.name().equals(announced.name())) {
            mount.announced.put(peer, announced.version());
        }
    }

    void onRegistration(PeerId peer) {
        mounts.values().forEach(mount -> mount.announced.remove(peer));
    }

    /** The peer may be down in order to go back to an older zab. */
    void onLinkDown(PeerId peer) {
        Progress format = mounts.get(MountVersion.RECORD_FORMAT.id());
        if (format != null) {
            format.announced.remove(peer);
        }
    }

    /** Forgets all announcements, because the snapshot may cover registration records that would have erased them. */
    void onRestore() {
        mounts.values().forEach(mount -> mount.announced.clear());
    }

    void onActive(MountVersion active) {
        Progress mount = mounts.get(active.id());
        if (mount != null) {
            mount.active = Math.max(mount.active, active.version());
        }
    }

    /** Returns 0 if no version is active. */
    int activeVersion(int id) {
        Progress mount = mounts.get(id);
        return mount == null ? 0 : mount.active;
    }

    /** Returns the mounts whose version on this node is not active yet. */
    List<MountVersion> pending() {
        return mounts.values().stream()
                .filter(mount -> mount.active < mount.own.version())
                .map(mount -> mount.own)
                .toList();
    }

    /** Returns what to propose now. Call it only while the node is ready, so that no stale announcement counts. */
    List<Proposal> poll(long nowNanos) {
        List<Proposal> proposals = new ArrayList<>();
        for (Progress mount : mounts.values()) {
            if (mount.active >= mount.own.version()) {
                continue;
            }
            MountVersion offered = mount.active == 0 ? mount.first : mount.own;
            if (!mount.announcedOnce || nowNanos - mount.announcedAt >= REPEAT_NANOS) {
                mount.announcedOnce = true;
                mount.announcedAt = nowNanos;
                mount.requested = 0;
                proposals.add(new Proposal(offered, true));
            }
            int common = offered.version();
            for (PeerId voter : voters) {
                common = Math.min(common, mount.announced.getOrDefault(voter, 0));
            }
            for (PeerId observer : observers) {
                common = Math.min(common, toleratedBy(observer, mount));
            }
            if (common > Math.max(mount.active, mount.requested)) {
                mount.requested = common;
                proposals.add(new Proposal(new MountVersion(mount.own.id(), mount.own.name(), common), false));
            }
        }
        return proposals;
    }

    /** Explains why a version is not active, for an error message. */
    String describeMissing(int id, int version) {
        Progress mount = mounts.get(id);
        if (mount == null) {
            return "this node has no mount " + id;
        }
        List<PeerId> missing = voters.stream()
                .filter(voter -> mount.announced.getOrDefault(voter, 0) < version)
                .toList();
        List<PeerId> behind = observers.stream()
                .filter(observer -> toleratedBy(observer, mount) < version)
                .toList();
        if (missing.isEmpty() && !behind.isEmpty()) {
            return "version " + version + " of " + mount.own.label() + " is not active yet: observers " + behind
                    + " have not announced it, and might stop. Upgrade their application and zab, or stop them."
                    + " An observer that is not ready cannot announce it, and its status says why";
        }
        String remedy = mount.own.isRecordFormat()
                ? "Every voter must be running, and upgraded to this release of zab"
                : "Every voting node must run with it once";
        return "version " + version + " of " + mount.own.label() + " is not active yet: "
                + (missing.isEmpty()
                        ? "its activation has not been committed"
                        : "peers " + missing + " have not announced it. " + remedy);
    }
}
