package io.zab.recipes.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.MountHost;
import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.recipes.Hold;
import io.zab.recipes.config.Setting;
import io.zab.recipes.counter.Counter;
import io.zab.recipes.internal.ScriptedClient;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Frames;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.ClientCommand;
import io.zab.recipes.internal.format.command.CounterCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.SessionCommand;
import io.zab.recipes.internal.node.gateway.ClientInfo;
import io.zab.recipes.internal.node.gateway.Gateway;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A client of node 2 holds a lock, and its next server is node 3. */
class ClientFailoverTest {
    private static final Duration TWO_LEASES = ScriptedCluster.LEASE.multipliedBy(2);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ScriptedClient client = cluster.connect(2, "any");
    private final Counter counter = client.zab.counter("counter");
    private final Hold hold = cluster.await(client.zab.lock("lock").acquire());

    ClientFailoverTest() {
        client.server = cluster.node(3)::gateway;
    }

    @Test
    void holdSurvivesAFrozenServerAndAnElection() {
        client.wire.hold();
        cluster.node(2).connected = false;
        cluster.elect(3);
        cluster.advance(TWO_LEASES);
        assertThat(hold.isValid()).isTrue();
        assertThat(cluster.node(3).gateway().clients())
                .extracting(ClientInfo::claims)
                .containsExactly(1);
    }

    @Test
    void newLinkHasTheCurrentTokenWithoutAReadUnderTheMonitor() {
        cluster.tokens.put("new", cluster.tokens.remove("any"));
        client.token = "new";
        AtomicInteger dialed = new AtomicInteger();
        client.server = () -> {
            dialed.incrementAndGet();
            return cluster.node(3).gateway();
        };
        client.wire.reset();
        cluster.await(counter.get());
        assertThat(dialed).hasValue(1);
        cluster.advance(TWO_LEASES);
        assertThat(client.tokenReadsUnderMonitor).isZero();
    }

    @Test
    void holdSurvivesAMoveWhileTheTokenCannotBeRead() {
        cluster.node(2).callbacksBlocked = true;
        client.wire.reset();
        cluster.advance(TWO_LEASES);
        assertThat(hold.isValid()).isTrue();
    }

    /** Breaks the link, and returns the links that the client opens in half a lease. None of them is answered. */
    private List<ScriptedClient.Wire> dialUnanswered(boolean awaitsProcess) {
        List<ScriptedClient.Wire> dialed = new ArrayList<>();
        client.server = () -> {
            client.wire.hold();
            client.wire.up().awaitsProcess = awaitsProcess;
            dialed.add(client.wire);
            return cluster.node(3).gateway();
        };
        client.wire.reset();
        cluster.advance(ScriptedCluster.LEASE.dividedBy(2));
        return dialed;
    }

    @Test
    void holdSurvivesTwoLinksToAFrozenServerAndThenASlowHandshake() {
        ScriptedClient.Wire third = dialUnanswered(false).get(2);
        third.up().held = false;
        third.down().held = false;
        cluster.advance(TWO_LEASES);
        assertThat(hold.isValid()).isTrue();
    }

    @Test
    void clientPausesDialingWhileItsOwnProcessIsBehind() {
        List<ScriptedClient.Wire> dialed = dialUnanswered(true);
        assertThat(dialed).hasSize(1);

        client.server = cluster.node(3)::gateway;
        dialed.get(0).up().awaitsProcess = false;
        cluster.advance(TWO_LEASES);
        assertThat(hold.isValid()).isTrue();
    }

    @Test
    void holdSurvivesABalancerThatChoosesTheFrozenServerEighteenTimes() {
        AtomicInteger dialed = new AtomicInteger();
        client.wire.hold();
        client.server = () -> {
            if (dialed.incrementAndGet() <= 18) {
                client.wire.hold();
            }
            return cluster.node(3).gateway();
        };
        cluster.advance(TWO_LEASES);
        assertThat(hold.isValid()).isTrue();
    }

    @Test
    void serverWithManyClientsBatchesRenewalsButNotReads() {
        IntStream.range(0, Gateway.BATCHING_CONNECTIONS).forEach(_ -> cluster.connect(2, "any"));
        var read = counter.get();
        cluster.run();
        assertThat(read).isCompleted();
        var status = client.zab
                .job("job", Schedule.every(TWO_LEASES), JobOptions.defaults())
                .status();
        cluster.run();
        assertThat(status).isCompleted();

        List<Throwable> failures = new ArrayList<>();
        client.host.readBarrier(MountHost.Lane.CONTROL, TWO_LEASES, (_, failure) -> failures.add(failure));
        cluster.run();
        assertThat(failures).isEmpty();
        cluster.advance(TWO_LEASES);
        assertThat(failures).containsOnlyNulls();
        assertThat(hold.isValid()).isTrue();
    }

    @Test
    void idleClientWritesNothingAndReceivesNothingOfItsNeighbours() {
        cluster.await(cluster.zab(1).config().put("key", new byte[100_000]));
        int records = cluster.logSize();
        cluster.advance(TWO_LEASES);
        assertThat(cluster.logSize()).isEqualTo(records);
        assertThat(client.wire.down().deliveredBytes).isLessThan(2000);
    }

    @Test
    void commandsWithLostRepliesCompleteWithWhatHappenedToThem() {
        client.wire.down().held = true;
        cluster.node(2).rejections = 1;
        var rejected = counter.addAndGet(1);
        var applied = counter.addAndGet(10);
        cluster.run();
        client.wire.up().held = true;
        var lost = counter.addAndGet(100);

        assertThat(cluster.await(lost)).isEqualTo(110);
        assertThat(applied).isCompletedWithValue(10L);
        assertThatThrownBy(rejected::join).hasCauseInstanceOf(NotAppliedException.class);
    }

    @Test
    void commandOfAnOlderConnectionIsVoid() {

        client.wire.reset();
        cluster.await(counter.get());
        byte[] add = Records.encode(new CounterCommand.Add("counter", 1));
        cluster.node(2)
                .propose(
                        Records.encode(new ClientCommand.Forward(client.host.id(), 1, 99, 0, add)),
                        MountHost.Lane.DIRECT,
                        TWO_LEASES,
                        (_, _) -> {});
        cluster.run();
        assertThat(cluster.await(counter.get())).isZero();
    }

    @Test
    void barrierDoesNotCoverARequestThatArrivesAfterItsStart() {
        List<String> passed = new ArrayList<>();
        cluster.node(2).stalled = true;
        for (String name : List.of("first", "second")) {
            client.host.readBarrier(MountHost.Lane.CONTROL, TWO_LEASES, (_, _) -> passed.add(name));
            cluster.run();
        }
        cluster.node(2).completeReads();
        cluster.run();
        assertThat(passed).containsExactly("first");
    }

    @Test
    void silentClientLosesItsHoldAndLaterItsIdAndItsCommandIsNotRepeated() {
        client.wire.down().held = true;
        var sent = client.host.proposeWithoutDeadline(
                Records.encode(new CounterCommand.Add("counter", 1)), MountHost.Lane.DIRECT);
        cluster.run();
        client.paused = true;
        cluster.await(cluster.zab(1).lock("lock").acquire());
        assertThat(hold.isValid()).isFalse();
        cluster.advance(Duration.ofSeconds(61));
        assertThat(cluster.node(1).recipes.state().clients().get(client.host.id()))
                .isNull();

        client.paused = false;
        assertThatThrownBy(() -> cluster.await(sent)).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(cluster.await(counter.get())).isEqualTo(1);
    }

    @Test
    void clientThatIsHeardButCannotHearLosesItsLock() {
        client.wire.down().held = true;
        client.server = () -> {
            client.wire.down().held = true;
            return cluster.node(3).gateway();
        };
        assertThat(cluster.advanceUntil(cluster.zab(1).lock("lock").acquire()))
                .isLessThan(ScriptedCluster.LEASE.multipliedBy(3));
        assertThat(hold.isValid()).isFalse();
    }

    @Test
    void givenUpSessionEndsAlthoughALateRefutationRevivesIt() {
        var keeper = client.zab.process().session();
        var sessions = cluster.node(1).recipes.state().sessions();
        long old = keeper.id();
        client.zab.process().runLocked(() -> keeper.abandon("the test ends it"));
        cluster.run();
        var late = new SessionCommand.Refute(old, sessions.get(old).suspicion());
        client.wire.up().send(Frames.encode(new Frame.Refute(Records.encode(late))));
        cluster.run();
        assertThat(sessions.get(old).isSuspected()).isFalse();

        Hold later = cluster.await(client.zab.lock("later").acquire());
        assertThat(cluster.advanceUntil(cluster.zab(1).lock("lock").acquire()))
                .isBetween(ScriptedCluster.LEASE, TWO_LEASES);
        assertThat(later.isValid()).isTrue();
    }

    @Test
    void leaderFreesAClientThatEndsWithItsServer() {
        client.paused = true;
        cluster.node(2).connected = false;
        assertThat(cluster.advanceUntil(cluster.zab(1).lock("lock").acquire())).isLessThan(TWO_LEASES);
        cluster.advance(Duration.ofSeconds(90));
        assertThat(cluster.node(1).recipes.state().clients().get(client.host.id()))
                .isNull();
    }

    @Test
    void grantThatADivergedServerInventedDoesNotSurviveAMove() {
        var waiting = client.zab.lock("lock").acquire();
        cluster.run();
        long zxid = client.host.mirror.zxid();
        View invented =
                new View.Grant(new ClaimId(client.zab.process().session().id(), 2), zxid, false);
        client.wire.down().send(Frames.encode(new Frame.Update(zxid, zxid, List.of(invented), List.of())));
        Hold second = cluster.await(waiting);
        cluster.node(2).suspended = true;
        cluster.advance(Duration.ofSeconds(1));
        assertThat(second.isValid()).isFalse();
    }

    @Test
    void restoreStopsTheClientBeforeItWritesToTheNewCluster() {
        var sent = counter.addAndGet(1);
        cluster.clusterId = "restored";
        client.wire.reset();

        // The scripted platform throws a fatal error.
        assertThatThrownBy(() -> cluster.advance(Duration.ofSeconds(1)))
                .rootCause()
                .hasMessageContaining("belongs to another cluster");
        assertThat(hold.isValid()).isFalse();
        assertThatThrownBy(() -> cluster.await(sent)).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThatThrownBy(() -> cluster.await(counter.addAndGet(1))).hasMessageContaining("restart this process");
        assertThat(cluster.await(
                        cluster.connect(3, "any").zab.counter("counter").get()))
                .isZero();
    }

    @Test
    void holdSurvivesAServerThatDoesNotKnowItsClusterYet() {
        String id = cluster.clusterId;
        cluster.clusterId = null;
        client.wire.reset();
        cluster.advance(Duration.ofMillis(300));
        cluster.clusterId = id;
        cluster.advance(TWO_LEASES);
        assertThat(hold.isValid()).isTrue();
    }

    @Test
    void errorsOfAClientWithoutAServerNameTheClient() {
        var waiting = client.zab.lock("lock").acquire();
        cluster.run();
        client.token = "wrong";
        client.wire.reset();
        assertThatThrownBy(() -> cluster.await(waiting)).hasMessageContaining("This client lost its session");
        assertThatThrownBy(() -> cluster.await(client.zab.lock("lock").acquire()))
                .hasMessageContaining("this client had no session");
    }

    @Test
    void olderCopyOfTheClusterIsRefused() {
        ScriptedCluster older = new ScriptedCluster();
        client.server = older.node(1)::gateway;
        client.wire.reset();
        cluster.advance(Duration.ofMillis(300));
        older.run();
        cluster.run();
        assertThat(client.host.health().wrongCluster()).isTrue();
    }

    @Test
    void largeMessagesArriveWithinTheWindowAndAcrossAMove() {
        WorkQueue<byte[]> queue = client.zab.queue("queue", Codec.bytes(), QueueOptions.defaults());
        var takes = IntStream.range(0, 10)
                .mapToObj(_ -> queue.take(TWO_LEASES, TWO_LEASES))
                .toList();
        cluster.run();
        client.wire.up().held = true;
        for (int i = 0; i < takes.size(); i++) {
            cluster.await(cluster.zab(1)
                    .queue("queue", Codec.bytes(), QueueOptions.defaults())
                    .offer(new byte[200_000]));
        }
        client.wire.down().held = true;
        client.wire.up().held = false;
        cluster.run();
        assertThat(client.wire.down().queuedBytes()).isBetween(200_000L, 500_000L);
        takes.forEach(
                take -> assertThat(cluster.await(take).orElseThrow().value()).hasSize(200_000));
    }

    @Test
    void methodsWithoutAFutureAskTheServerAndKeepTheLastAnswer() {
        assertThat(client.zab.usedBytes()).isEqualTo(cluster.usedBytes());
        assertThat(client.zab.overviewOf(Namespace.NONE, null).locks()).hasSize(1);
        client.wire.hold();
        assertThat(client.zab.overviewOf(Namespace.NONE, null).locks()).hasSize(1);
    }

    @Test
    void settingFollowsAChangeThatHappensDuringAMove() {
        List<String> seen = new ArrayList<>();
        Setting<String> setting = client.zab.config().setting("key", Codec.strings(), "default");
        setting.onChange(seen::add);
        cluster.run();
        client.wire.hold();
        cluster.await(cluster.zab(1).config().put("key", new byte[] {0, 0, 0, 1, 'a'}));
        cluster.advance(TWO_LEASES);
        assertThat(seen).containsExactly("default", "a");
        assertThat(setting.get()).isEqualTo("a");
    }
}
