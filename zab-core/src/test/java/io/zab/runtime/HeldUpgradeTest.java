package io.zab.runtime;

import static io.zab.runtime.BackupNodes.LONG;
import static io.zab.runtime.BackupNodes.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.Codec;
import io.zab.Mount;
import io.zab.MountHost;
import io.zab.MountListener;
import io.zab.OutcomeUnknownException;
import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.transport.InMemoryNetwork;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Checks rules C8 and C9 on whole nodes. Their mount is activated like zab's own. */
@Timeout(120)
@Tag("integration")
class HeldUpgradeTest {
    private static final List<Integer> VOTERS = List.of(1, 2, 3);
    private static final int OBSERVER = 9;
    private static final int MIB = 1 << 20;

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final Map<Integer, Storage> disks = new HashMap<>();
    private final Map<Integer, MountHost> hosts = new HashMap<>();
    private Consumer<ZabNodeBuilder> voterSettings = _ -> {};

    @AfterEach
    void closeAll() {
        hosts.values().forEach(host -> host.node().close());
    }

    private ZabNode node(int id) {
        return hosts.get(id).node();
    }

    private void start(int id, int version) {
        if (hosts.containsKey(id)) {
            node(id).close();
        }
        MountListener listener = new MountListener() {
            @Override
            public void onStart(MountHost host) {
                hosts.put(id, host);
            }

            @Override
            public int automaticVersionMax() {
                return 1;
            }
        };
        ZabNodeBuilder builder = ZabNode.builder()
                .id(id)
                .peers(BackupNodes.THREE)
                .dynamicMembership()
                .memoryBudget(400 * MIB)
                .storage(disks.computeIfAbsent(id, _ -> Storage.inMemory()))
                .transport(network.transport(id))
                .mount(Mount.withListener(300, "sum", version, Codec.longs(), new BackupNodes.Sum(), listener));
        if (id == OBSERVER) {
            builder.observer();
        } else {
            voterSettings.accept(builder);
        }
        builder.start();
    }

    private void write(int id, int since) {
        hosts.get(id)
                .propose(new byte[Long.BYTES], since, LONG, MountHost.Lane.DEFAULT)
                .join();
    }

    private void found(int... ids) {
        for (int id : ids) {
            start(id, 2);
        }
        for (int id : ids) {
            write(id, 1);
            assertThat(hosts.get(id).activeVersion()).isEqualTo(2);
        }
    }

    private void rollOut(int version) {
        for (int id : VOTERS) {
            start(id, version);
            write(id, 1);
        }
    }

    private void awaitPending(int id, String text) {
        await(text, () -> node(id).admin().pendingUpgrade().toString().contains(text));
    }

    @Test
    void absentObserverKeepsItsVersionUntilTheUpgradeIsFinished() {
        found(1, 2, 3, OBSERVER);
        node(OBSERVER).close();
        rollOut(3);
        assertThatThrownBy(() -> write(1, 3)).hasMessageContainingAll("has had observers", "finish-upgrade");

        start(OBSERVER, 2);
        write(OBSERVER, 2);
        start(OBSERVER, 3);
        awaitPending(OBSERVER, "version 3 of mount 300 (\"sum\") is held back");
        assertThat(hosts.get(OBSERVER).describeInactiveVersion()).contains("finish-upgrade");
        assertThat(hosts.get(OBSERVER).heldUpgrade()).contains("finish-upgrade");
        assertThat(node(OBSERVER).admin().isUpgradeHeld()).isTrue();

        node(OBSERVER).admin().finishUpgrade(LONG).join();
        assertThat(hosts.get(OBSERVER).activeVersion()).isEqualTo(3);
        assertThat(node(OBSERVER).admin().pendingUpgrade()).isEmpty();
        assertThat(node(OBSERVER).admin().isUpgradeHeld()).isFalse();
    }

    @Test
    void voterWarnsOfAHeldStep() {
        Logger logger = (Logger) LoggerFactory.getLogger("io.zab");
        Level level = logger.getLevel();
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.WARN);
        try {
            voterSettings = builder -> builder.holdUpgrades(true);
            found(1, 2, 3);
            start(1, 3);
            await("the warning", () -> lines.list.toString().contains("zab finish-upgrade"));
        } finally {
            logger.setLevel(level);
            logger.detachAppender(lines);
        }
    }

    @Test
    void clusterWithoutObserversOrWithTheSettingOffHoldsNothingBack() {
        found(1, 2, 3);
        rollOut(3);
        write(1, 3);

        start(OBSERVER, 4);
        write(OBSERVER, 3);
        voterSettings = builder -> builder.holdUpgrades(false);
        rollOut(4);
        write(1, 4);
        assertThat(hosts.get(1).activeVersion()).isEqualTo(4);
    }

    @Test
    void completeRolloutIsReversibleUntilItIsFinished() throws Exception {
        Consumer<ZabNodeBuilder> earlier = builder -> builder.holdUpgrades(true);
        Consumer<ZabNodeBuilder> later = earlier.andThen(builder ->
                builder.payloadBytesMax(2 * MIB).mount(Mount.of(1, "new", 1, Codec.longs(), new BackupNodes.Sum())));
        voterSettings = earlier;
        found(1, 2, 3);
        voterSettings = later;
        rollOut(3);
        assertThatThrownBy(() -> node(3).awaitMountsActive(Duration.ofMillis(500)))
                .hasMessageContaining("hold-upgrades");
        assertThat(node(3).admin().pendingUpgrade()).hasSize(3);

        voterSettings = earlier;
        rollOut(2);
        assertThat(node(1).payloadBytesMax()).isEqualTo(MIB);

        voterSettings = later;
        rollOut(3);
        node(3).admin().finishUpgrade(LONG).join();
        node(3).awaitMountsActive(LONG);
        await("the higher limit", () -> node(3).payloadBytesMax() == 2 * MIB);
    }

    @Test
    void requestDuringARolloutFailsAndDoesNotFinishItLater() {
        voterSettings = builder -> builder.holdUpgrades(true);
        found(1, 2, 3);
        start(1, 3);
        awaitPending(2, "held back");
        assertThatThrownBy(node(2).admin().finishUpgrade(Duration.ofMillis(1))::join)
                .hasMessageContaining("not finished");
        var open = node(2).admin().finishUpgrade(LONG);
        awaitPending(2, "peers [2, 3] have not");

        start(2, 3);
        assertThatThrownBy(open::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        start(3, 3);
        assertThatThrownBy(() -> write(3, 3)).hasMessageContaining("held back");
    }

    @Test
    void payloadLimitWithoutMemoryForTheObserversHaltsItsRollout() {
        found(1, 2, 3, OBSERVER);
        voterSettings = builder -> builder.payloadBytesMax(16 * MIB);
        start(1, 2);

        await("readiness fails", () -> node(1).health().ready().reason().contains("0 of 1 observers"));
        rollOut(2);
        assertThatThrownBy(node(1).admin().finishUpgrade(Duration.ofSeconds(1))::join)
                .hasMessageContaining("not finished");
        assertThat(node(1).payloadBytesMax()).isEqualTo(MIB);
    }

    @Test
    void observerServesAfterAHigherLimitAndBudgetWereUndone() {
        voterSettings = builder -> builder.payloadBytesMax(16 * MIB).memoryBudget(2000 * MIB);
        found(1, 2, 3);
        voterSettings = _ -> {};
        rollOut(2);

        found(OBSERVER);
    }

    @Test
    void observerThatIsNotAdmittedDoesNotStopTheFirstStart() {
        voterSettings = builder -> builder.payloadBytesMax(16 * MIB);
        start(OBSERVER, 2);

        found(1, 2, 3);

        assertThat(node(OBSERVER).status().ready()).isFalse();
    }
}
