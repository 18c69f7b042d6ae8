package io.zab.protocol.control;

import io.zab.PeerId;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists this voter's pending {@link UpgradeStep}s, and decides which of them it holds back (rules C8 and C9). */
final class HoldPolicy {
    private final ControlSettings settings;
    private final MachineView machine;
    private final Activations activations;
    private final NoteLinks links;
    private final boolean startedEmpty;

    /** The mounts whose first activation is no upgrade. Null until the node has caught up. */
    private @Nullable List<ControlSettings.Mounted> founded;

    private volatile @Nullable String problem;

    HoldPolicy(
            ControlSettings settings,
            MachineView machine,
            Activations activations,
            NoteLinks links,
            boolean startedEmpty) {
        this.settings = settings;
        this.machine = machine;
        this.activations = activations;
        this.links = links;
        this.startedEmpty = startedEmpty;
    }

    /** Returns why the node must fail its readiness check, with the remedy, or null. Any thread. */
    @Nullable
    String problem() {
        return problem;
    }

    /** Halts the rollout of a payload limit that locks observers out. It must decide before the node first reports ready. */
    void checkReadiness(PeerMembers members, int payloadBytes, long now) {
        // After a complete rollout, a problem would take every voter out of service.
        boolean rollingOut = settings.requestedPayloadBytes() > payloadBytes
                && holds(true)
                && !members.observers().contains(settings.self())
                && members.voters().stream().anyMatch(voter -> links.to(voter) != null && requestsLess(voter));
        String text = rollingOut ? describeShortage(members) : null;
        if (rollingOut
                && text == null
                && !activations.haveObserversReconnected(now)
                && pastObservers(members).count() > capacity(members)) {
            text = "waiting for the observers to connect, because the higher payload limit may leave them no memory";
        }
        problem = text;
    }

    /** Call it only while the node is ready. {@code finishing} is whether an operator is finishing the upgrade. */
    List<UpgradeStep> steps(PeerMembers members, int payloadBytes, boolean finishing) {
        if (founded == null) {
            List<ControlSettings.Mounted> inactive = settings.mounts().stream()
                    .filter(mount -> active(mount) == 0)
                    .toList();
            boolean newCluster = inactive.equals(settings.mounts()) && (startedEmpty || !machine.isUsed());
            founded = newCluster || !holdsAll() ? inactive : List.of();
        }
        List<UpgradeStep> steps = new ArrayList<>();
        boolean votes = !members.observers().contains(settings.self());
        if (votes && settings.requestedPayloadBytes() > payloadBytes) {
            addPayloadStep(steps, members, finishing);
        }
        for (ControlSettings.Mounted mount : settings.activatable()) {
            if (votes && active(mount) < mount.own().version()) {
                boolean founding = mount.own().isRecordFormat()
                        ? foundsRecords(founded)
                        : founded.contains(mount)
                                && active(mount) <= mount.automatic().version();
                steps.add(mountStep(mount, members, founding || finishing));
            }
        }
        return steps;
    }

    /** A cluster's first records start with the newest format, unless a node of an older zab takes part. */
    private boolean foundsRecords(List<ControlSettings.Mounted> first) {
        return !activations.hasMetOlderObserver()
                && settings.mounts().stream()
                        .filter(ControlSettings.Mounted::isRecord)
                        .allMatch(first::contains);
    }

    private UpgradeStep mountStep(ControlSettings.Mounted mount, PeerMembers members, boolean released) {
        MountVersion own = mount.own();
        String name = "version " + own.version() + " of " + own.label();
        if (!released && holds(mount.isZabs() && hasHadObservers(members))) {
            return held(own.id(), own.version(), name, "the cluster has had observers, which may run an older zab");
        }
        String text = active(mount) < mount.automatic().version()
                ? activations.automatic.describeMissing(
                        own.id(), mount.automatic().version())
                : released ? activations.requests.describeMissing(own.id()) : name + " is not active yet";
        return new UpgradeStep(own.id(), own.version(), false, text);
    }

    private void addPayloadStep(List<UpgradeStep> steps, PeerMembers members, boolean finishing) {
        int bytes = settings.requestedPayloadBytes();
        String name = "the payload limit of " + bytes + " bytes";
        List<PeerId> behind =
                members.voters().stream().filter(this::requestsLess).toList();
        String shortage = describeShortage(members);
        if (shortage != null && holds(true)) {
            steps.add(new UpgradeStep(UpgradeStep.PAYLOAD, bytes, true, shortage));
        } else if (!finishing && holds(capacity(members) == 0 && hasHadObservers(members))) {
            steps.add(held(UpgradeStep.PAYLOAD, bytes, name, "it leaves no memory for observers"));
        } else if (behind.isEmpty() || holdsAll()) {
            // Without the setting, servers and embedded voters may differ for good, which is no upgrade.
            String obstacle = behind.isEmpty()
                    ? "the leader has not raised it, and logs why"
                    : "voters " + behind + " are down or set a lower one";
            steps.add(new UpgradeStep(UpgradeStep.PAYLOAD, bytes, false, name + " does not apply yet: " + obstacle));
        }
    }

    /** Returns how many observers this voter can lead. */
    private int capacity(PeerMembers members) {
        int others = members.voters().size() - 1;
        return Math.max(0, settings.followersMax() - PeerSettings.NEW_VOTERS_RESERVE - others);
    }

    private @Nullable String describeShortage(PeerMembers members) {
        long observers =
                members.observers().stream().filter(activations::hasRegistered).count();
        return observers <= capacity(members)
                ? null
                : "the payload limit of " + settings.requestedPayloadBytes() + " bytes leaves voter " + settings.self()
                        + " memory for " + capacity(members) + " of " + observers
                        + " observers. Increase its heap or memory budget, or undo the higher limit";
    }

    private UpgradeStep held(int mount, int target, String name, String defaultReason) {
        return new UpgradeStep(
                mount,
                target,
                true,
                name + " is held back, because " + (holdsAll() ? "zab.hold-upgrades is true" : defaultReason)
                        + ". When no node or service needs the earlier release any more, run \"zab finish-upgrade\""
                        + " or call admin().finishUpgrade");
    }

    private boolean requestsLess(PeerId voter) {
        NoteLinks.Link link = links.to(voter);
        return !voter.equals(settings.self())
                && (link == null || link.payloadRequest < settings.requestedPayloadBytes());
    }

    private boolean hasHadObservers(PeerMembers members) {
        return pastObservers(members).findAny().isPresent();
    }

    /** Only listening nodes announce a kind, which tells a removed voter from an observer. */
    private Stream<PeerId> pastObservers(PeerMembers members) {
        return activations
                .registered()
                .filter(peer -> settings.level() > 1
                        && !members.voters().contains(peer)
                        && !settings.listed().contains(peer)
                        && machine.kindOf(peer) == null);
    }

    private boolean holds(boolean byDefault) {
        return settings.holdUpgrades() == null ? byDefault : holdsAll();
    }

    private boolean holdsAll() {
        return Boolean.TRUE.equals(settings.holdUpgrades());
    }

    private int active(ControlSettings.Mounted mount) {
        return activations.automatic.activeVersion(mount.own().id());
    }
}
