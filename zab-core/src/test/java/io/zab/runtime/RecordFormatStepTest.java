package io.zab.runtime;

import static io.zab.runtime.BackupNodes.LONG;
import static io.zab.runtime.BackupNodes.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.Codec;
import io.zab.Mount;
import io.zab.MountHost;
import io.zab.MountListener;
import io.zab.Replicated;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.runtime.record.RecordHost;
import io.zab.transport.InMemoryNetwork;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks rule C17 on whole nodes. */
@Timeout(120)
@Tag("integration")
class RecordFormatStepTest {
    private static final List<Integer> VOTERS = List.of(1, 2, 3);
    private static final int OBSERVER = 9;

    record Counts(Map<String, Long> counts) {}

    @TempDir
    private Path root;

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final Map<Integer, RecordHost> hosts = new HashMap<>();
    private final Map<Integer, Replicated<Counts>> records = new HashMap<>();
    private String peers = BackupNodes.THREE;

    /** Ahead of the clock, so that a restore does not wait, and above the epochs of the earlier clusters. */
    private long epochAbove = 1L << 27;

    private String folder = "first";
    private Consumer<ZabNodeBuilder> settings = _ -> {};

    @AfterEach
    void closeAll() {
        hosts.values().forEach(host -> host.node().close());
    }

    @Test
    void newClusterHasTheFormatWithItsRecordAlthoughItHoldsUpgrades() {
        settings = builder -> builder.holdUpgrades(true);
        VOTERS.forEach(id -> start(id, true));

        VOTERS.forEach(this::write);

        VOTERS.forEach(this::awaitFormat);
        await("no pending step", () -> node(1).admin().pendingUpgrade().isEmpty());
    }

    @Test
    void clusterWithoutARecordTakesTheStepOnlyWithItsFirstRecord() throws Exception {
        VOTERS.forEach(id -> start(id, false));
        start(OBSERVER, false);
        for (RecordHost host : hosts.values()) {
            host.propose(new byte[Long.BYTES], 1, LONG, MountHost.Lane.DEFAULT).join();
            assertThat(host.isFormat2Active()).isFalse();
        }

        for (int id : VOTERS) {
            start(id, true);
            node(id).awaitReady(LONG);
        }

        hosts.keySet().forEach(this::awaitFormat);
    }

    @Test
    void recordOfAnOlderReleaseWaitsForTheEndOfAHeldUpgrade() throws Exception {
        settings = builder -> builder.holdUpgrades(true);
        restore(backupWithoutTheStep());
        write(1);
        await("the hold", () -> node(1).admin().isUpgradeHeld());
        assertThat(node(1).admin().pendingUpgrade().toString())
                .contains("version 2 of the records' command format is held back", "zab finish-upgrade");
        assertThat(hosts.get(1).isFormat2Active()).isFalse();

        node(1).admin().finishUpgrade(LONG).join();

        assertThat(hosts.get(1).isFormat2Active()).isTrue();
        assertThat(node(1).admin().pendingUpgrade()).isEmpty();
    }

    @Test
    void recordOfAnOlderReleaseTakesTheStepByItselfWithoutAHold() throws Exception {
        restore(backupWithoutTheStep());

        awaitFormat(1);
    }

    /** With the hold, a node that had lost the step would not take it again. */
    @Test
    void stepSurvivesRestartsBackupsAndSalvages() throws Exception {
        settings = builder -> builder.holdUpgrades(true);
        restore(backupWithoutTheStep());
        write(1);
        node(1).admin().finishUpgrade(LONG).join();
        start(1, true);
        assertFormatIsActive();
        node(1).close();
        Path data = root.resolve(folder).resolve("1");
        Backups.salvage(data, null, List.of(newRecord().mount(), probe(0)), root.resolve("salvaged"));
        Backups.salvageUpTo(
                data, Backups.planSalvage(data, Backups.planSalvage(data).zxid()), root.resolve("deferred"));

        start(1, true);
        write(1);
        node(1).admin().takeSnapshot(LONG).join();
        node(1).admin().backup(root.resolve("online"), LONG).join();
        start(1, true);
        assertFormatIsActive();

        for (String name : List.of("salvaged", "deferred", "online")) {
            restore(root.resolve(name));
            assertFormatIsActive();
            Replicated<Counts> loaded = newRecord();
            Backups.load(root.resolve(name), loaded.mount());
            assertThat(loaded.mount().activeVersion()).as(name).isEqualTo(1);
        }
    }

    private Path backupWithoutTheStep() {
        Path file = root.resolve("older");
        // An empty state: the magic number, a layout that proves nothing, and no revision, chains, losers, turn or
        // maps.
        Backups.create(
                newRecord().mount(),
                out -> {
                    out.writeInt(0xD7524301);
                    Codec.strings().write("?", out);
                    out.write(new byte[2 * Long.BYTES + 3 * Integer.BYTES]);
                },
                file);
        return file;
    }

    private void restore(Path backup) {
        closeAll();
        peers = BackupNodes.ONE;
        folder = "from-" + backup.getFileName();
        epochAbove += 1000;
        Backups.restore(backup, root.resolve(folder).resolve("1"), "default", 1, Backups.verify(backup), epochAbove);
        start(1, true);
    }

    private void start(int id, boolean withRecord) {
        if (hosts.containsKey(id)) {
            node(id).close();
        }
        ZabNodeBuilder builder = ZabNode.builder()
                .id(id)
                .peers(peers)
                .dynamicMembership()
                .dataDir(root.resolve(folder).resolve("" + id))
                .diskReserve(0)
                .proposeTimeout(LONG)
                .transport(network.transport(id))
                .mount(probe(id));
        if (withRecord) {
            records.put(id, newRecord());
            builder.mount(records.get(id).mount());
        }
        if (id == OBSERVER) {
            builder.observer();
        }
        settings.accept(builder);
        builder.start();
    }

    private static Replicated<Counts> newRecord() {
        return Replicated.of(1, "counts", Counts.class);
    }

    /** Returns a mount that gives the test its node's host. */
    private Mount<?, ?, ?> probe(int id) {
        return Mount.withListener(2, "probe", 1, Codec.longs(), new BackupNodes.Sum(), new MountListener() {
            @Override
            public void onStart(MountHost host) {
                hosts.put(id, (RecordHost) host);
            }
        });
    }

    private ZabNode node(int id) {
        return hosts.get(id).node();
    }

    private void write(int id) {
        records.get(id).update(all -> all.counts().merge("a", 1L, Long::sum)).join();
    }

    private void awaitFormat(int id) {
        await("the format on node " + id, hosts.get(id)::isFormat2Active);
    }

    private void assertFormatIsActive() {
        write(1);
        assertThat(hosts.get(1).isFormat2Active()).as(folder).isTrue();
    }
}
