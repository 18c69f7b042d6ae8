package io.zab.recipes.internal.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.recipes.Hold;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Watch;
import io.zab.recipes.config.Watcher;
import io.zab.recipes.internal.ScriptedClient;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.process.StateListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Node 3 has a heap of 8 MiB, in which a token has room for about 1,700 of these watches and 1 MiB of requests. */
class AccountsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final String LONG = "x".repeat(480);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ScriptedCluster.Node server = cluster.node(3);

    private static final class Seen implements Watcher {
        final List<List<Entry>> resets = new ArrayList<>();
        final List<Change> changes = new ArrayList<>();

        @Override
        public void onReset(List<Entry> entries) {
            resets.add(entries);
        }

        @Override
        public void onChanges(List<Change> changed) {
            changes.addAll(changed);
        }
    }

    AccountsTest() {
        Stream.of("a", "b", "c")
                .forEach(name -> cluster.tokens.put(name, new Rights(name, List.of(Rights.ANY), List.of(), 100)));
    }

    private ScriptedClient connect(String token) {
        server.heapBytes = 8 << 20;
        server.gateway();
        server.heapBytes = Long.MAX_VALUE; // The recipes' budget stays as it is.
        return cluster.connect(3, token);
    }

    private List<Watch> watch(ScriptedClient client, int count, Seen seen) {
        List<Watch> watches = IntStream.range(0, count)
                .mapToObj(i -> client.zab.config().watch(LONG + i + "/", seen))
                .toList();
        cluster.run();
        return watches;
    }

    private static String suspension(ScriptedClient client) {
        return client.zab.process().views().describeSuspendedSubscriptions();
    }

    private void put(String key, int bytes) {
        cluster.await(cluster.zab(1).config().put(key, new byte[bytes]));
    }

    /** The server's key-value store stands in for the state. */
    private void setStateFull(boolean full) {
        server.recipes.heap().shareWithStore(() -> full ? Long.MAX_VALUE / 2 : 0);
    }

    @Test
    void clientOfProtocol1IsRefusedWithTheRemedy() {
        ScriptedClient client = connect("a");
        client.protocol = 1;
        client.wire.reset();
        cluster.advance(ScriptedCluster.LEASE);

        assertThat(client.host.health().problem()).contains("speaks protocol 1", "Upgrade the client");
        assertThat(client.host.health().attachments()).isEqualTo(1);
    }

    // ---- Subscriptions

    @Test
    void watchesBeyondTheAccountWaitWhileTheClientKeepsItsLinkAndItsLock() {
        List<Watch> first = watch(connect("a"), 1200, new Seen());
        ScriptedClient client = connect("a");
        Hold hold = cluster.await(client.zab.lock("lock").acquire());
        Seen seen = new Seen();
        watch(client, 1200, seen);
        cluster.advance(ScriptedCluster.LEASE.multipliedBy(2));

        assertThat(seen.resets).hasSizeBetween(1, 1199);
        assertThat(suspension(client)).contains("get no changes", "-Xmx");
        assertThatThrownBy(() -> client.zab.config().setting("key", Codec.longs(), 0L))
                .isInstanceOf(LimitExceededException.class)
                .hasMessageContaining("share of the server's heap");
        assertThat(cluster.await(client.zab.counter("c").addAndGet(1))).isEqualTo(1);
        assertThat(hold.isValid()).isTrue();

        first.forEach(Watch::close);
        cluster.advance(SECOND.multipliedBy(2));
        assertThat(seen.resets).hasSize(1200);
        assertThat(suspension(client)).isNull();
        assertThat(client.host.health().attachments()).isEqualTo(1);
    }

    @Test
    void tokenGetsItsEqualShareFromThoseThatUseMore() {
        ScriptedClient a = connect("a");
        ScriptedClient b = connect("b");
        watch(a, 1650, new Seen());
        watch(b, 1650, new Seen());
        assertThat(Stream.of(a, b).map(AccountsTest::suspension)).containsOnlyNulls();

        ScriptedClient c = connect("c");
        Seen seen = new Seen();
        watch(c, 1000, seen);
        cluster.advance(SECOND);
        assertThat(seen.resets).hasSize(1000);
        assertThat(suspension(c)).isNull();
        assertThat(suspension(a)).isNotNull();
    }

    @Test
    void watchThatGaveWayToTheStateMissesNoChange() {
        ScriptedClient client = connect("a");
        Seen seen = new Seen();
        watch(client, 1000, seen);
        List<String> leaders = new ArrayList<>();
        cluster.await(cluster.zab(1).election("chief").campaign());
        client.zab.election("chief").watch(leader -> leaders.add(leader.isPresent() ? "present" : "absent"));
        CompletableFuture<Boolean> latch = client.zab.latch("latch", 1).await(Duration.ofHours(1));
        cluster.run();

        setStateFull(true);
        cluster.advance(SECOND);
        put(LONG + "999/key", 1);
        cluster.advance(SECOND);
        assertThat(suspension(client)).contains("remove data");
        assertThat(seen.changes).isEmpty();
        assertThatThrownBy(() -> cluster.await(latch)).hasMessageContaining("share of the server's heap");

        setStateFull(false);
        cluster.advance(SECOND.multipliedBy(2));
        assertThat(seen.changes).hasSize(1);
        assertThat(seen.resets).hasSize(1000);
        assertThat(leaders).containsExactly("present");
    }

    @Test
    void watchThatIsBehindCostsAWriteNothing() {
        ScriptedClient client = connect("a");
        Seen seen = new Seen();
        client.zab.config().watch("key", seen);
        cluster.run();
        client.wire.down().held = true;
        put("key", 1);
        long queued = client.wire.down().queuedBytes();
        IntStream.range(0, 20).forEach(_ -> put("key", 1));
        assertThat(client.wire.down().queuedBytes()).isEqualTo(queued);

        client.wire.down().held = false;
        cluster.run();
        assertThat(seen.changes).hasSize(21);
    }

    @Test
    void watchOutsideTheNamespacesIsReportedUntilItIsClosedOrAllowed() {
        cluster.tokens.put("own", new Rights("own", List.of("own"), List.of(), 100));
        ScriptedClient client = connect("own");
        var leaderWatch = client.zab.election("other:chief").watch(_ -> {});
        cluster.advance(SECOND);
        assertThat(suspension(client)).contains("other:chief");
        leaderWatch.close();
        assertThat(suspension(client)).isNull();

        Seen seen = new Seen();
        client.zab.config().watch("other:", seen);
        cluster.advance(SECOND);
        assertThat(suspension(client)).contains("other:");
        client.zab.config().watch("own:", new Seen());

        put("other:key", 1);
        cluster.tokens.put("own", new Rights("own", List.of("own", "other"), List.of(), 100));
        server.gateway().recheckTokens();
        cluster.advance(SECOND);
        assertThat(suspension(client)).isNull();
        assertThat(seen.resets).singleElement().satisfies(all -> assertThat(all).hasSize(1));
    }

    // ---- Large answers

    private void putKeys(int count, int bytes) {
        IntStream.range(0, count).forEach(i -> put("key" + i, bytes));
    }

    /** Begins a watch whose client stops reading as soon as it has asked for the reset. */
    private Seen beginStalledReset(ScriptedClient client) {
        Seen seen = new Seen();
        client.wire.down().onQueued =
                () -> client.wire.down().held |= client.wire.down().queuedBytes() > 10_000;
        client.zab.config().watch("key", seen);
        cluster.run();
        client.wire.down().onQueued = () -> {};
        return seen;
    }

    @Test
    void manyResetsTakeTurnsAndEachShowsOneRevision() {
        putKeys(100, 10_000);
        List<ScriptedClient> clients =
                Stream.generate(() -> connect("a")).limit(20).toList();
        List<Seen> watchers = clients.stream().map(this::beginStalledReset).toList();
        put("key99", 1);
        cluster.advance(Duration.ofMillis(300));
        assertThat(clients).filteredOn(each -> each.wire.down().held).hasSizeLessThan(5);

        clients.forEach(each -> each.wire.down().held = false);
        cluster.advance(SECOND);
        assertThat(watchers).allSatisfy(seen -> {
            assertThat(seen.resets)
                    .singleElement()
                    .satisfies(all -> assertThat(all).hasSize(100));
            assertThat(seen.changes).hasSize(seen.resets.get(0).get(99).value().length == 1 ? 0 : 1);
        });
        assertThat(watchers.get(0).changes).hasSize(1);
        assertThat(clients).allMatch(each -> each.host.health().attachments() == 1);
    }

    @Test
    void readPassesBetweenThePagesOfAReset() {
        putKeys(100, 10_000);
        ScriptedClient client = connect("a");
        Seen seen = beginStalledReset(client);
        var resetsBeforeRead = client.zab.config().get("key1").thenApply(_ -> seen.resets.size());
        cluster.run();
        client.wire.down().held = false;
        assertThat(cluster.await(resetsBeforeRead)).isZero();
        assertThat(seen.resets).hasSize(1);
    }

    @Test
    void answerThatKeepsTooManyOldValuesStartsAgain() {
        putKeys(50, 100_000);
        ScriptedClient client = connect("a");
        Seen seen = beginStalledReset(client);
        putKeys(50, 1);
        cluster.advance(Duration.ofMillis(300));
        assertThat(client.wire.down().isClosed()).isFalse();

        client.wire.down().held = false;
        cluster.advance(SECOND);
        assertThat(seen.resets)
                .singleElement()
                .satisfies(all -> assertThat(all).hasSize(50).allMatch(entry -> entry.value().length == 1));
    }

    @Test
    void readsBeyondTheAccountAreSlowedAndKeepTheLink() {
        ScriptedClient client = connect("a");
        server.stalled = true;
        var reads = IntStream.range(0, 200)
                .mapToObj(_ -> client.zab.config().list("x".repeat(30_000), "", 1))
                .toList();
        cluster.advance(Duration.ofMillis(300));
        server.stalled = false;
        reads.forEach(read -> assertThat(cluster.await(read)).isEmpty());
        assertThat(client.host.health().attachments()).isEqualTo(1);
    }

    @Test
    void unreadFramesCostOnlyTheTokenThatUsesMost() {
        List<ScriptedClient> clients = List.of(connect("a"), connect("a"), connect("b"));
        for (int i = 0; i < 3; i++) {
            clients.get(i).wire.down().held = true;
            clients.get(i).wire.down().send(new byte[1_400_000 + 100_000 * i]);
        }
        cluster.advance(Duration.ofMillis(300));
        assertThat(clients).map(each -> each.wire.down().isClosed()).containsExactly(false, true, false);
    }

    @Test
    void slowReaderThatIsClosedByItsBarrierCostsOthersNothing() {
        ScriptedClient slow = cluster.connect(3, "a");
        ScriptedClient other = cluster.connect(3, "b");
        slow.wire.down().held = true;
        slow.wire.down().send(new byte[5 << 20]);
        var _ = slow.zab.config().get("key");
        cluster.run();

        assertThat(slow.wire.down().isClosed()).isTrue();
        assertThat(cluster.await(other.zab.config().get("key"))).isEmpty();
        assertThat(other.host.health().attachments()).isEqualTo(1);
    }

    // ---- Time

    @Test
    void tokenThatHasUsedItsSliceWaitsWhileAnotherIsAnswered() {
        put("key", 1000);
        List<ScriptedClient> busy =
                Stream.generate(() -> connect("a")).limit(10).toList();
        ScriptedClient other = connect("b");
        busy.forEach(each -> each.wire.down().onQueued = () -> {
            if (each.wire.down().queuedBytes() > 1000) {
                cluster.jump(Duration.ofMillis(3));
            }
        });
        var reads = busy.stream().map(each -> each.zab.config().get("key")).toList();
        var own = other.zab.config().get("key");
        cluster.run();

        assertThat(own).isCompleted();
        assertThat(reads).filteredOn(CompletableFuture::isDone).hasSize(2);
        reads.forEach(cluster::await);
    }

    @Test
    void tokenWithSlowCommandsHasFewInFlight() {
        server.zab.process().observe(new StateListener() {
            @Override
            public void afterRecord() {
                cluster.jump(Duration.ofMillis(5));
            }
        });
        ScriptedClient client = connect("a");
        IntStream.range(0, 100)
                .forEach(_ -> cluster.await(client.zab.counter("c").addAndGet(1)));
        server.stalled = true;
        int before = cluster.logSize();
        var writes = IntStream.range(0, 200)
                .mapToObj(_ -> client.zab.counter("c").addAndGet(1))
                .toList();
        cluster.run();
        assertThat(cluster.logSize() - before).isBetween(40, 60);

        server.stalled = false;
        writes.forEach(cluster::await);
    }

    // ---- Connections

    @Test
    void linkThatClosesAtTheEndOfItsAttachIsForgotten() {
        Gateway gateway = server.gateway();
        List<Integer> attached = new ArrayList<>();
        server.zab.process().observe(new StateListener() {
            @Override
            public void afterRecord() {
                attached.addAll(server.recipes.state().clients().attachedTo(3));
                server.suspended = !attached.isEmpty();
            }
        });
        cluster.connect(3, "a");
        assertThat(attached).isNotEmpty().noneMatch(gateway.publisher::serves);
    }

    @Test
    void fullServerEvictsFromTheLargestTokenUntilTheSharesAreEqual() {
        server.connectionsMax = 4;
        List<ScriptedClient> clients = Stream.of("a", "a", "a", "a", "a", "b", "b", "b")
                .map(this::connect)
                .toList();
        assertThat(clients)
                .map(each -> each.host.health().server() != null)
                .containsExactly(true, true, false, false, false, true, true, false);
        assertThat(clients.get(7).host.health().problem()).contains("limit of connections");
    }

    @Test
    void standbyConnectionGivesWayUntilItIsUsed() {
        server.connectionsMax = 2;
        List<ScriptedClient> remote = List.of(cluster.connect(2, "b"), cluster.connect(2, "b"));
        remote.forEach(each -> each.standbyServer = server::gateway);
        cluster.advance(ScriptedCluster.LEASE.multipliedBy(3));
        assertThat(remote).allMatch(each -> each.host.health().standby());
        remote.get(0).wire.reset();
        cluster.run();
        assertThat(server.gateway().connectionsInUse()).isEqualTo(1);

        assertThat(connect("a").host.health().isReady()).isTrue();
        assertThat(remote.get(1).host.health().standby()).isFalse();
        assertThat(connect("a").host.health().isReady()).isFalse();
    }
}
