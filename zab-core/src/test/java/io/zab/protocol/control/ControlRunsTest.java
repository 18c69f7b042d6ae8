package io.zab.protocol.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.VoterChange;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks rules C1 to C6 and C8 under generated rollouts. {@code -Dzab.control.seeds=FIRST..LAST} selects other seeds. */
class ControlRunsTest {
    /** The only node whose state is ever corrupt, so that every majority is correct. */
    private static final PeerId FRAGILE = PeerId.of(3);

    private ModelCluster cluster;
    private int release;
    private SortedSet<PeerId> list;

    @Test
    void rulesHoldWhileRestartsChangeMountsVersionsAndLists() {
        String[] seeds = System.getProperty("zab.control.seeds", "1..10").split("\\.\\.", 2);
        for (long seed = Long.parseLong(seeds[0]); seed <= Long.parseLong(seeds[1]); seed++) {
            run(seed);
        }
    }

    @Test
    @Tag("integration")
    void rulesHoldForFurtherSeeds() {
        for (long seed = 11; seed <= 40; seed++) {
            run(seed);
        }
    }

    @Test
    void seedReplaysTheSameRun() {
        assertThat(run(1)).isEqualTo(run(1)).isNotEqualTo(run(2));
    }

    private List<String> run(long seed) {
        cluster = new ModelCluster(seed);
        release = cluster.random.nextInt(ModelNode.NEWEST + 1);
        list = cluster.voters;
        try {
            if (seed % 3 == 0) {
                foundWithHolds();
            }
            ModelCluster.ALL.forEach(id -> cluster.restart(id, release, list));
            // In a long run, later restarts would hide a procedure that is stuck.
            for (int left = cluster.random.nextBoolean() ? 80 : 3; left > 0; left--) {
                operate();
                cluster.runOneSecond();
            }
            heal();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("Seed " + seed + ": " + e + "\n" + String.join("\n", cluster.trace), e);
        }
        return cluster.trace;
    }

    private void foundWithHolds() {
        cluster.holds = true;
        int first = 1 + cluster.random.nextInt(2);
        ModelCluster.ALL.forEach(id -> cluster.restart(id, first, list));
        cluster.await("a new cluster holds nothing back", node -> node.control.activeVersion(ModelNode.MOUNT) == first);
        cluster.founded = true;
    }

    private void operate() {
        PeerId id = anyId();
        ModelNode node = cluster.running.get(id);
        switch (node == null ? 0 : cluster.random.nextInt(16)) {
            case 0, 1, 2 -> deploy(id);
            case 3 -> cluster.stop(id);
            case 4 -> {
                cluster.wipe(id);
                deploy(id);
            }
            case 5 -> {
                release = Math.min(release + 1, ModelNode.NEWEST);
                rollOut();
            }
            case 6 -> {
                list = anyList();
                rollOut();
            }
            case 7 -> change(node, VoterChange.create().add(anyId().value()));
            case 8 -> change(node, VoterChange.create().remove(anyId().value()));
            case 9, 10 -> node.control.needVersion(ModelNode.MOUNT, ModelNode.NEWEST);
            case 11 -> cluster.relink(node, cluster.running.getOrDefault(anyId(), node));
            case 12 -> cluster.directory(FRAGILE).corrupt |= cluster.fault(20);
            case 13 -> node.announce(new CheckRecord.Repair(FRAGILE, PeerId.of(1), 0));
            default -> {}
        }
    }

    private void change(ModelNode node, VoterChange change) {
        node.change(change, cluster.now + Control.REPEAT_NANOS, _ -> {});
    }

    private void rollOut() {
        for (PeerId id : ModelCluster.ALL) {
            deploy(id);
            cluster.runOneSecond();
        }
    }

    /** Sometimes starts the node with another release or another list. */
    private void deploy(PeerId id) {
        cluster.restart(
                id,
                cluster.fault(20) ? cluster.random.nextInt(ModelNode.NEWEST + 1) : release,
                cluster.fault(10) ? anyList() : list);
    }

    private PeerId anyId() {
        return PeerId.of(1 + cluster.random.nextInt(ModelCluster.ALL.size()));
    }

    private SortedSet<PeerId> anyList() {
        SortedSet<PeerId> ids = new TreeSet<>(ModelCluster.ALL);
        ids.remove(anyId());
        ids.remove(anyId());
        return ids;
    }

    /** Restarts only the nodes that need it, so that the others must recover from the faults by themselves. */
    private void heal() {
        cluster.faulty = false;
        cluster.trace("heal");
        for (PeerId id : ModelCluster.ALL) {
            ModelNode node = cluster.running.get(id);
            if (node == null || node.version < ModelNode.NEWEST || !node.replica.hasUsualDigest()) {
                cluster.restart(id, ModelNode.NEWEST, list);
            }
        }
        cluster.runOneSecond();
        cluster.await("all are ready", ModelNode::isReady);
        startWithWrongState();
        if (cluster.holds) {
            cluster.await("all name the held step", node -> node.control.describeHold(ModelNode.MOUNT) != null);
            cluster.finishing = true;
            cluster.running
                    .get(anyId())
                    .control
                    .finishUpgrade(
                            cluster.now + 30 * Control.REPEAT_NANOS,
                            left -> assertThat(left).isEmpty());
        }
        cluster.await("version 2 is active", node -> node.control.activeVersion(ModelNode.MOUNT) >= 2);
        cluster.await("the requested version is active", node -> {
            node.control.needVersion(ModelNode.MOUNT, ModelNode.NEWEST);
            return node.control.activeVersion(ModelNode.MOUNT) == ModelNode.NEWEST;
        });
        repair();
        cluster.await("each change has one answer", node -> node.unansweredChanges == 0);
        resizeTo(cluster.voters);
        resizeTo(anyList());
        cluster.await("all are idle", node -> node.control.isIdle());
        assertThat(cluster.running).containsOnlyKeys(ModelCluster.ALL);
    }

    /** The node stays suspended during the activations that follow. */
    private void startWithWrongState() {
        cluster.await("the others serve", node -> node.id.equals(FRAGILE) || serves(node));
        if (cluster.random.nextBoolean()) {
            cluster.directory(FRAGILE).corrupt = true;
            cluster.restart(FRAGILE, ModelNode.NEWEST, list);
            ModelNode wrong = cluster.running.get(FRAGILE);
            cluster.await("a wrong release is stopped", _ -> {
                assertThat(serves(wrong)).as("rule C6: the wrong node serves").isFalse();
                return wrong.isReady() && wrong.replica.control.isSuspended();
            });
        }
    }

    private static boolean serves(ModelNode node) {
        return node.replica.control.standing() == Standing.SERVING;
    }

    private void repair() {
        ModelNode first = cluster.running.get(PeerId.of(1));
        first.replica.compare(false);
        cluster.await(
                "a corrupt node is suspended",
                node -> node.replica.control.isSuspended() == cluster.directory(node.id).corrupt);
        first.announce(new CheckRecord.Repair(FRAGILE, first.id, 0));
        cluster.await("all serve", ControlRunsTest::serves);
    }

    private void resizeTo(SortedSet<PeerId> voters) {
        ModelCluster.ALL.forEach(id -> cluster.restart(id, ModelNode.NEWEST, voters));
        cluster.await("the voters are " + voters, node -> node.isReady() && cluster.voters.equals(voters));
    }
}
