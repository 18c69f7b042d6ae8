package io.zab.protocol.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.VoterChange;
import java.util.SortedSet;
import org.junit.jupiter.api.Test;

/** Checks rule C17 under generated rollouts and rollbacks of zab. {@code -Dzab.control.seeds=FIRST..LAST} selects other seeds. */
class RecordFormatRunsTest {
    private static final int FORMAT = MountVersion.RECORD_FORMAT.id();
    private static final SortedSet<PeerId> LIST = ResizerTest.ids(1, 2, 3, 4);

    /** An observer that may run without the record. */
    private static final PeerId BYSTANDER = PeerId.of(5);

    private ModelCluster cluster;
    private int bystanderVersion;

    @Test
    void formatWaitsForEveryNodeAndThenBecomesActive() {
        String[] seeds = System.getProperty("zab.control.seeds", "1..40").split("\\.\\.", 2);
        for (long seed = Long.parseLong(seeds[0]); seed <= Long.parseLong(seeds[1]); seed++) {
            cluster = new ModelCluster(seed);
            try {
                foundOnOlderZab(seed % 2 == 0);
                for (int left = 40; left > 0 && !hasFormat(); left--) {
                    operate();
                    cluster.runOneSecond();
                }
                heal();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("Seed " + seed + ": " + e + "\n" + String.join("\n", cluster.trace), e);
            }
        }
    }

    @Test
    void newClusterHasTheFormatBeforeItsRecordDespiteAHold() {
        cluster = new ModelCluster(1);
        cluster.faulty = false;
        cluster.hasRecord = true;
        cluster.holds = true;
        ModelCluster.ALL.forEach(id -> deploy(id, false));

        cluster.await("the record is active", node -> node.version == 0 || active(node, ModelNode.MOUNT) == 1);

        assertThat(cluster.log.stream().filter(entry -> entry.type() == ModelCluster.Type.ACTIVATION))
                .first()
                .satisfies(first ->
                        assertThat(MountVersion.decode(first.payload())).isEqualTo(MountVersion.RECORD_FORMAT));
    }

    private void foundOnOlderZab(boolean holds) {
        cluster.hasRecord = true;
        cluster.holds = holds;
        bystanderVersion = cluster.random.nextInt(2);
        ModelCluster.ALL.forEach(id -> deploy(id, true));
        cluster.await("the record is active", node -> node.version == 0 || active(node, ModelNode.MOUNT) == 1);
        cluster.founded = true;
    }

    private void operate() {
        PeerId id = anyId();
        ModelNode node = cluster.running.get(id);
        switch (node == null ? 0 : cluster.random.nextInt(8)) {
            case 0, 1, 2, 3 -> deploy(id, cluster.fault(20));
            case 4 -> cluster.stop(id);
            case 5 -> cluster.relink(node, cluster.running.getOrDefault(anyId(), node));
            case 6 -> node.change(VoterChange.create().add(4), cluster.now + Control.REPEAT_NANOS, _ -> {});
            default -> {
                cluster.wipe(id);
                deploy(id, false);
            }
        }
    }

    private void heal() {
        cluster.faulty = false;
        cluster.trace("heal");
        for (PeerId id : ModelCluster.ALL) {
            if (!cluster.running.containsKey(id) || cluster.olderZab.contains(id)) {
                deploy(id, false);
            }
        }
        if (cluster.holds) {
            cluster.await("all name the held step", node -> node.control.describeHold(FORMAT) != null);
            cluster.finishing = true;
            cluster.running
                    .get(anyId())
                    .control
                    .finishUpgrade(
                            cluster.now + 30 * Control.REPEAT_NANOS,
                            left -> assertThat(left).isEmpty());
        }
        cluster.await("the format is active", node -> node.version == 0 || active(node, FORMAT) == 2);
        cluster.await(
                "nothing is pending",
                node -> node.control.isIdle() && node.control.pendingUpgrade().isEmpty());
        assertThat(cluster.running).containsOnlyKeys(ModelCluster.ALL);
    }

    private void deploy(PeerId id, boolean olderZab) {
        boolean _ = olderZab ? cluster.olderZab.add(id) : cluster.olderZab.remove(id);
        cluster.trace(id + " gets the " + (olderZab ? "older" : "current") + " zab");
        cluster.restart(id, id.equals(BYSTANDER) ? bystanderVersion : 1, LIST);
    }

    private boolean hasFormat() {
        return cluster.running.values().stream().anyMatch(node -> active(node, FORMAT) > 0);
    }

    private static int active(ModelNode node, int id) {
        return node.control.activeVersion(id);
    }

    private PeerId anyId() {
        return PeerId.of(1 + cluster.random.nextInt(ModelCluster.ALL.size()));
    }
}
