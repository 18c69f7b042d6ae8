package io.zab.protocol.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.VoterChange;
import io.zab.Zxid;
import io.zab.protocol.ChangeOutcome;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.control.ModelCluster.Type;
import io.zab.protocol.replica.StoredVerdict;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One process in a {@link ModelCluster}. It drives {@link Control}, and checks rules C1 to C3, C8 and C17 on its effects. */
final class ModelNode extends IgnoredEffects implements MachineView {
    static final int MOUNT = 1;

    /** The newest version, and the only one that needs a request. */
    static final int NEWEST = 3;

    /** What outlasts a process. */
    static final class Directory {
        ListHistory.@Nullable Stored history;
        SortedSet<PeerId> listed = ModelCluster.ALL;
        Set<PeerId> voters = Set.of();
        StoredVerdict mark = StoredVerdict.NONE;

        /** Changes the rows, but not the digest. */
        int otherRows;

        /** Changes the digest, but not the rows. */
        int otherChecksum;

        boolean corrupt;

        /** The voters when the list was last edited, until the node sees others. */
        @Nullable
        Set<PeerId> votersAtEdit;
    }

    final PeerId id;
    final int version;
    final Control control;
    final ModelReplica replica;
    private final ModelCluster cluster;
    private final boolean olderZab;
    private final Directory directory;
    private final SortedSet<PeerId> listed;
    private final Map<PeerId, Long> links = new TreeMap<>();
    private final Map<PeerId, MachineKind> kinds = new TreeMap<>();
    private final ArrayDeque<Runnable> inputs = new ArrayDeque<>();

    /** The processes whose registration this one has applied. */
    private final Set<ModelNode> known = new HashSet<>();

    private int applied;
    private boolean ready;
    private boolean incomplete;
    int unansweredChanges;

    ModelNode(ModelCluster cluster, PeerId id, int version, SortedSet<PeerId> listed) {
        this.cluster = cluster;
        this.id = id;
        this.version = version;
        this.listed = listed;
        olderZab = cluster.olderZab.contains(id);
        directory = cluster.directory(id);
        if (!listed.equals(directory.listed)) {
            directory.listed = listed;
            directory.votersAtEdit = directory.voters;
        }
        ListHistory history = new ListHistory(listed);
        if (listed.contains(id)) {
            Optional.ofNullable(history.load(directory.history, directory.voters, false))
                    .ifPresent(this::storeList);
        } else {
            directory.history = null;
        }
        List<ControlSettings.Mounted> mounts = version == 0
                ? List.of()
                : List.of(new ControlSettings.Mounted(
                        new MountVersion(MOUNT, "m", version),
                        new MountVersion(MOUNT, "m", Math.min(version, NEWEST - 1)),
                        cluster.hasRecord && !olderZab));
        control = new Control(
                new ControlSettings(id, listed, true, 2, mounts, 0, Control.REPEAT_NANOS, cluster.holds, 0),
                this,
                history,
                this,
                status(),
                cluster.now);
        replica = new ModelReplica(cluster, this);
    }

    private PeerStatus status() {
        SortedSet<PeerId> observers = new TreeSet<>(cluster.running.keySet());
        observers.removeAll(cluster.voters);
        ModelNode leader = cluster.leader;
        Zxid at = Zxid.of(1, applied);
        return new PeerStatus(
                leader == null ? Role.LOOKING : leader == this ? Role.LEADING : Role.FOLLOWING,
                leader == null ? null : leader.id,
                1,
                ready,
                1,
                at,
                at,
                at,
                at,
                ready,
                isVoter(),
                !directory.voters.isEmpty(),
                null,
                0,
                0,
                cluster.voters.stream()
                        .filter(voter -> !voter.equals(id))
                        .map(voter -> new PeerStatus.Other(voter, links.containsKey(voter), 0, null, true, true, 0))
                        .toList(),
                null,
                new PeerMembers(cluster.voters, new TreeSet<>(), observers, 2));
    }

    private boolean isVoter() {
        return cluster.voters.contains(id);
    }

    private boolean isRunning() {
        return cluster.running.get(id) == this;
    }

    boolean isReady() {
        return ready;
    }

    void linkUp(ModelNode other, long link) {
        links.put(other.id, link);
        control.linkUp(other.id, link, other.listed);
    }

    void linkDown(PeerId other) {
        if (links.remove(other) != null) {
            control.linkDown(other);
        }
        ready &= cluster.leader == null || !cluster.leader.id.equals(other);
    }

    void round() {
        PeerStatus status = status();
        control.setStanding(replica.control.standing());
        control.tick(status, cluster.now);
        int end = cluster.fault(30) ? cluster.random.nextInt(applied, cluster.log.size() + 1) : cluster.log.size();
        while (applied < end && isRunning()) {
            apply(cluster.log.get(applied++), status);
        }
        if (isRunning()) {
            control.endOfInput(1 << 20);
        }
        if (!isRunning()) {
            return;
        }
        assertThat(incomplete && status.voter() && status.bootstrapped())
                .as("rule C2: voter %s runs although it is incomplete", id)
                .isFalse();
        for (int left = inputs.size(); left > 0 && !cluster.fault(20); left--) {
            inputs.remove().run();
        }
        ready = cluster.leader != null && known.contains(this) && (ready || applied == cluster.log.size());
        if (ready) {
            directory.voters = cluster.voters;
            if (!cluster.voters.equals(directory.votersAtEdit)) {
                directory.votersAtEdit = null;
            }
        }
        PeerStatus next = status();
        control.answerChanges(next.members());
        control.afterRound(next);
        replica.afterRound(next);
    }

    private void apply(ModelCluster.Entry entry, PeerStatus status) {
        PeerId from = entry.from().id;
        try {
            switch (entry.type()) {
                case REGISTRATION -> {
                    known.add(entry.from());
                    kinds.remove(from);
                    control.registered(from);
                    replica.control.registered(from, true, status.members(), cluster.now);
                }
                case ACTIVATION -> applyActivation(MountVersion.decode(entry.payload()), status);
                case ANNOUNCEMENT -> applyAnnouncement(from, Announcement.decode(entry.payload()), status);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (replica.control.isReplaying() && known.contains(this)) {
            replica.control.caughtUp(true, status.members());
        }
    }

    private void applyActivation(MountVersion active, PeerStatus status) {
        if (active.isRecordFormat() ? !olderZab : version >= active.version()) {
            control.activated(active);
        } else if ((version == 0 || active.isRecordFormat()) && Control.maySkip(id, status)) {
            incomplete = true;
        } else {
            cluster.stop(id);
        }
    }

    private void applyAnnouncement(PeerId from, Announcement announcement, PeerStatus status) {
        if (announcement instanceof CheckRecord record) {
            replica.apply(from, record, Zxid.of(1, applied), status.members());
            return;
        }
        if (announcement instanceof Announcement.OwnKind theirs) {
            kinds.put(from, theirs.kind());
        }
        control.announced(from, announcement);
    }

    void change(VoterChange change, long deadlineNanos, Consumer<ChangeOutcome> answer) {
        unansweredChanges++;
        inputs.add(() -> control.change(status(), change, deadlineNanos, answer.andThen(_ -> unansweredChanges--)));
    }

    // ---- Effects

    @Override
    public void announce(Announcement announcement) {
        Announcement sent = announcement;
        if (olderZab
                && announcement instanceof Announcement.Reply reply
                && reply.mount().isRecordFormat()) {
            MountVersion own = reply.mount();
            sent = new Announcement.Reply(new MountVersion(own.id(), own.name(), MountVersion.SKIPS), List.of());
        }
        cluster.propose(this, Type.ANNOUNCEMENT, sent.encode());
    }

    @Override
    public void activate(MountVersion mount) {
        cluster.trace(id + " activates version " + mount.version() + " of " + mount.label());
        if (mount.isRecordFormat()) {
            assertThat(cluster.running.keySet())
                    .as("rule C17: the running nodes")
                    .containsAll(cluster.voters);
        }
        for (ModelNode other : cluster.running.values()) {
            if (mount.isRecordFormat()) {
                assertThat(known.contains(other) && other.olderZab)
                        .as("rule C17: node %s runs an older zab", other.id)
                        .isFalse();
            } else if (known.contains(other) && (other.isVoter() || other.version > 0)) {
                assertThat(other.version)
                        .as("rule C1: the version of node %s", other.id)
                        .isGreaterThanOrEqualTo(mount.version());
            }
        }
        assertThat(cluster.holds && cluster.founded && !cluster.finishing)
                .as("rule C8: node %s activates a version that is held back", id)
                .isFalse();
        cluster.propose(this, Type.ACTIVATION, mount.encode());
    }

    @Override
    public void stopIncomplete() {
        cluster.stop(id);
    }

    @Override
    public boolean send(PeerId to, long link, Note note) {
        ModelNode other = cluster.running.get(to);
        return other != null
                && other.inputs.add(() -> {
                    if (other.links.getOrDefault(id, 0L) == link && note instanceof Note.ForControl forControl) {
                        other.control.note(id, link, forControl);
                    }
                });
    }

    @Override
    public void requestChange(VoterChange change, long deadlineNanos, Consumer<ChangeOutcome> answer) {
        cluster.trace(id + " follows its list");
        assertThat(directory.votersAtEdit)
                .as("rule C3: the voters when node %s was edited", id)
                .isEqualTo(cluster.voters);
        change(change, deadlineNanos, answer);
    }

    @Override
    public void decideChange(VoterChange change, long deadlineNanos, Consumer<ChangeOutcome> answer) {
        SortedSet<PeerId> after = new TreeSet<>(cluster.voters);
        List<PeerId> added = change.added().stream().filter(after::add).toList();
        after.removeAll(change.removed());
        if (cluster.leader != this
                || !ready
                || after.size() < 3
                || !added.stream().allMatch(this::mayVote)) {
            answer.accept(new ChangeOutcome.NotApplied("a guard fails", ChangeOutcome.Redirect.NONE));
            return;
        }
        cluster.trace("the voters become " + after);
        assertThat(added)
                .as("rule C2: the added nodes are complete")
                .noneMatch(peer -> cluster.running.get(peer).incomplete);
        cluster.voters = after;
        answer.accept(new ChangeOutcome.Applied(status().members()));
    }

    private boolean mayVote(PeerId peer) {
        ModelNode other = cluster.running.get(peer);
        return other != null && other.listed.contains(peer) && control.obstacleToVoting(peer) == null;
    }

    @Override
    public void storeList(ListHistory.Stored list) {
        directory.history = list;
    }

    // ---- The applied state

    @Override
    public MachineKind kind() {
        return MachineKind.APP;
    }

    @Override
    public @Nullable MachineKind kindOf(PeerId peer) {
        return kinds.get(peer);
    }

    @Override
    public boolean isUsed() {
        return true;
    }

    @Override
    public boolean isSkipped() {
        return false;
    }

    @Override
    public boolean isIncomplete() {
        return incomplete;
    }
}
