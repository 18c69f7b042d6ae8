package io.zab.recipes.internal.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.MountHost;
import io.zab.recipes.Hold;
import io.zab.recipes.internal.ScriptedClient;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Frames;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.command.BudgetCommand;
import io.zab.recipes.internal.format.command.ClientCommand;
import io.zab.recipes.internal.format.command.JobCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.SessionCommand;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.job.TaskStarter;
import io.zab.recipes.internal.remote.Pipe;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.JobRun;
import io.zab.recipes.job.Schedule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client can reach each limit but not exceed it, and its neighbour is still served. */
class ClientLimitsTest {
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final Engine node = cluster.zab(1);
    private final ReplicatedState state = RecipeNode.of(node).state();
    private final ScriptedClient client = cluster.connect(2, "any");
    private final ScriptedClient neighbour = cluster.connect(2, "any");

    private Object send(ScriptedClient from, byte[] record) {
        return cluster.await(from.host.proposeWithoutDeadline(record, MountHost.Lane.DIRECT));
    }

    private Object openSession(ScriptedClient from, long nonce) {
        return send(from, Records.encode(new SessionCommand.Open(nonce, ScriptedCluster.LEASE.toNanos(), false)));
    }

    @Test
    void clientHasAtMost64Sessions() {
        for (int nonce = 1; nonce <= 64; nonce++) {
            assertThat(openSession(client, nonce)).isNotInstanceOf(Refusal.class);
        }
        assertThat(openSession(client, 65)).asString().contains("has 64 sessions");
        assertThat(openSession(neighbour, 1)).isNotInstanceOf(Refusal.class);
    }

    private Object join(ScriptedClient from, String job, long request) {
        cluster.await(from.zab.lock("lock" + request).acquire());
        ClaimId runner = new ClaimId(from.zab.process().session().id(), 1000 + request);
        return send(from, Records.encode(new JobCommand.Join(runner, job, "daily")));
    }

    @Test
    void clientHasAtMost16RunnersOfOneJob() {
        for (int request = 1; request <= 16; request++) {
            assertThat(join(client, "job", request)).isEqualTo(true);
        }
        assertThat(join(client, "job", 17)).asString().contains("has 16 runners");
        assertThat(join(client, "other", 18)).isEqualTo(true);
        assertThat(join(neighbour, "job", 19)).isEqualTo(true);
    }

    /** Adds the runner's number to the list for each run. A task's thread must not touch the cluster, which has no locks. */
    private TaskStarter withoutAThread(int number, List<Integer> runs) {
        return new TaskStarter() {
            @Override
            public void launch(JobRun run, Consumer<Throwable> onEnd) {
                runs.add(number);
                cluster.node(2).dispatch(() -> onEnd.accept(null));
            }

            @Override
            public void interrupt() {}
        };
    }

    @Test
    void newestRunnerRunsTheJobAfterABurstBeyondTheLimit() {
        cluster.await(client.zab.lock("lock").acquire());
        List<Integer> runs = new ArrayList<>();
        JobOptions replacing = JobOptions.defaults().replaceRunner(true);
        client.wire.up().held = true;
        for (int i = 1; i <= 20; i++) {
            client.zab
                    .job("job", Schedule.every(Duration.ofSeconds(1)), replacing)
                    .launchWith(withoutAThread(i, runs));
            cluster.run();
        }
        client.wire.up().held = false;
        cluster.advance(Duration.ofSeconds(10));
        assertThat(runs).containsOnly(20);
    }

    private CompletableFuture<Hold> campaign(String name, int payloadBytes) {
        return client.zab.election(name).withPayload("x".repeat(payloadBytes)).campaign();
    }

    @Test
    void largeElectionPayloadsStayWithinTheQuota() throws Exception {
        cluster.await(node.process().submit(null, new BudgetCommand.SetQuota("shop", 11_500), any -> any));
        Hold large = cluster.await(campaign("shop:a", 10_000));
        assertThatThrownBy(() -> cluster.await(campaign("shop:b", 2000))).hasMessageContaining("its quota");
        Hold small = cluster.await(campaign("shop:b", 1024));

        cluster.node(3).catchUpBySnapshot();
        ReplicatedState restored = cluster.node(3).recipes.state();
        assertThat(restored.usage().all()).isEqualTo(state.usage().all());
        cluster.await(large.release());
        cluster.await(small.release());
        assertThat(restored.usage().of("shop")).isZero();
    }

    @Test
    void unreadFramesBeyond4MibCloseOnlyThatConnection() {
        Pipe down = client.wire.down();
        down.held = true;
        down.send(new byte[(4 << 20) - 1000]);
        cluster.advance(Duration.ofMillis(300));
        assertThat(down.isClosed()).isFalse();
        down.send(new byte[2000]);
        cluster.advance(Duration.ofMillis(300));
        assertThat(down.isClosed()).isTrue();
        assertThat(neighbour.wire.down().isClosed()).isFalse();
    }

    @Test
    @Tag("long")
    void clientAndServerBothLimitSubscriptions() {
        for (int i = 0; i < Frame.SUBSCRIPTIONS_MAX; i++) {
            client.zab.process().views().follow(new Query.LeaderOf("e" + i), () -> {});
            cluster.run();
        }
        Query.Named surplus = new Query.LeaderOf("surplus");
        assertThatThrownBy(() -> client.zab.process().views().follow(surplus, () -> {}))
                .hasMessageContaining("follows 65536");
        assertThat(client.wire.down().isClosed()).isFalse();
        client.wire.up().receiver.onFrame(Frames.encode(new Frame.Subscribe(Long.MAX_VALUE, surplus)));
        assertThat(client.wire.down().isClosed()).isTrue();
        assertThat(neighbour.wire.down().isClosed()).isFalse();
    }

    private Object attach(String key, long generation, String namespace) {
        var attach = new ClientCommand.Attach(key, generation, List.of(namespace));
        return cluster.await(node.process().submit(null, attach, any -> any));
    }

    @Test
    @Tag("long")
    void clusterRemembersAtMost20000ClientsWithTheSameNamespaces() {
        for (int i = 0; i < 20_000; i++) {
            attach("key" + i, 1, "shop");
        }
        assertThatThrownBy(() -> attach("surplus", 1, "shop")).hasMessageContaining("20000 clients");
        assertThat(attach("key0", 2, "shop")).isInstanceOf(Long.class);
        assertThat(attach("surplus", 1, "mail")).isInstanceOf(Long.class);
    }
}
