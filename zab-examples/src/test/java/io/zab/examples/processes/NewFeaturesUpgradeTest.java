package io.zab.examples.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.examples.compatibility.BaselineRelease;
import io.zab.examples.tools.machine.FreePorts;
import io.zab.recipes.Coordination;
import io.zab.recipes.job.Schedule;
import io.zab.server.ChildJvm;
import io.zab.server.client.NodeClient;
import io.zab.server.kv.Condition;
import io.zab.server.kv.KvCommand;
import io.zab.server.kv.KvStore;
import io.zab.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses features of the recipes' later versions beside a voter and an observer that are processes of older releases. */
@Tag("long")
@Timeout(600)
class NewFeaturesUpgradeTest {
    private static final Duration DEADLINE = ChildJvm.DEADLINE;

    private final NodeClient client = new NodeClient();
    private final NettyTransport transport = NettyTransport.plaintext();
    private final List<ChildJvm> old = new ArrayList<>();
    private final List<ZabNode> upgraded = new ArrayList<>();
    private List<Integer> ports;

    @TempDir
    Path directory;

    @AfterEach
    void stopAll() throws InterruptedException {
        upgraded.forEach(ZabNode::close);
        transport.close();
        for (ChildJvm node : old) {
            node.kill();
            node.awaitExit();
        }
    }

    @Test
    void oldNodesHoldNewFeaturesBackAndKeepServingUntilTheyAreUpgraded() throws Exception {
        ports = FreePorts.find(4);
        ChildJvm voter = startOld("0.2.0", 2, "--dynamic", ports.get(2));
        ChildJvm observer = startOld("0.2.0", 9, "--observer", ports.get(3));
        Coordination zab = startNew(1);
        awaitWrite(ports.get(3));
        CountDownLatch ran = new CountDownLatch(1);
        zab.job("report", Schedule.every(Duration.ofMillis(200))).run(run -> ran.countDown());

        assertHeldBack(zab, "peers [2, 9] have not confirmed");
        awaitWrite(ports.get(2));
        voter.stop();
        startNew(2);
        assertHeldBack(zab, "the cluster has had observers");
        var finished = upgraded.get(0).admin().finishUpgrade(DEADLINE);
        assertHeldBack(zab, "peers [9] have not confirmed");
        awaitWrite(ports.get(3));
        assertThat(ran.getCount()).isOne();
        assertThat(finished).isNotDone();

        observer.stop();
        startNew(9);
        assertThat(finished).succeedsWithin(DEADLINE);
        assertThat(ran.await(DEADLINE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        // The upgraded observer passes this request to the leader over TCP.
        upgraded.get(2).awaitReady(DEADLINE);
        assertThatThrownBy(upgraded.get(2).admin().change(VoterChange.create().remove(1, 2), DEADLINE)::join)
                .hasMessageContaining("0 voters");
    }

    @Test
    void jobsRunBesideNodesOfVersion2AndWithoutAHoldTheNewestVersionFollowsTheLastUpgrade() throws Exception {
        ports = FreePorts.find(4);
        ChildJvm voter = startOld("0.3.0", 2, "--dynamic", ports.get(2));
        ChildJvm observer = startOld("0.3.0", 9, "--observer", ports.get(3));
        Coordination zab = startNew(1, ZabNode.builder().holdUpgrades(false));
        awaitWrite(ports.get(3));
        Semaphore runs = new Semaphore(0);
        zab.job("report", Schedule.fixedDelay(Duration.ofMillis(200))).run(run -> runs.release());
        runs.acquire();

        voter.stop();
        startNew(2, ZabNode.builder().holdUpgrades(false));
        runs.drainPermits();
        runs.acquire(30); // The new leader asks for the newest version meanwhile.
        awaitWrite(ports.get(3));
        assertThat(zab.mount().activeVersion()).isEqualTo(2);

        observer.stop();
        startNew(9);
        long until = System.nanoTime() + DEADLINE.toNanos();
        while (zab.mount().activeVersion() < 4) {
            assertThat(System.nanoTime() - until)
                    .as("pending: %s", upgraded.get(0).admin().pendingUpgrade())
                    .isNegative();
            runs.acquire();
        }
    }

    @Test
    void newNodesTakeAnOldFoundersPayloadLimitWhichRisesAfterItsUpgrade() throws Exception {
        ports = FreePorts.find(4);
        ChildJvm voter = startOld("0.3.0", 2, "--dynamic", ports.get(2));
        startNew(1, ZabNode.builder().payloadBytesMax(16 << 20));
        awaitWrite(ports.get(2));
        // This observer learns the limit from the old node's refusal.
        ZabNode observer = ZabNode.builder()
                .cluster("example")
                .observer()
                .peers("2=127.0.0.1:" + ports.get(1))
                .dataDir(directory.resolve("observer"))
                .transport(transport)
                .stateMachine(new KvStore())
                .mount(Coordination.create().mount())
                .start();
        upgraded.add(observer);
        for (ZabNode node : upgraded) {
            node.awaitReady(DEADLINE);
            assertThat(node.payloadBytesMax()).isEqualTo(KvCommand.PAYLOAD_BYTES_MAX);
        }

        voter.stop();
        startNew(2, ZabNode.builder().payloadBytesMax(16 << 20));
        while (observer.payloadBytesMax() < 16 << 20) {
            observer.readBarrier(DEADLINE).get();
        }

        byte[] put = new KvCommand.Put("large", new byte[0], new Condition.Always()).encode();
        assertThat(observer.propose(Arrays.copyOf(put, 16 << 20), DEADLINE)).succeedsWithin(DEADLINE);
    }

    private String peers() {
        return "1=127.0.0.1:" + ports.get(0) + ",2=127.0.0.1:" + ports.get(1);
    }

    private ChildJvm startOld(String release, int id, String role, int http) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("node", role, "--id", "" + id, "--cluster", peers()));
        arguments.addAll(
                List.of("--data", directory.resolve("" + id).toString(), "--http", "" + http, "--until-stdin-closes"));
        ChildJvm node = new ChildJvm(
                BaselineRelease.exampleJar(release).toString(),
                "io.zab.examples.Main",
                arguments,
                directory.resolve(id + ".log"),
                false);
        old.add(node);
        return node;
    }

    private Coordination startNew(int id) {
        return startNew(id, ZabNode.builder());
    }

    private Coordination startNew(int id, ZabNodeBuilder settings) {
        Coordination zab = Coordination.create();
        var builder = settings.cluster("example")
                .id(id)
                .peers(peers())
                .dynamicMembership()
                .dataDir(directory.resolve("" + id))
                .proposeTimeout(Duration.ofSeconds(3))
                .transport(transport)
                .stateMachine(new KvStore())
                .mount(zab.mount());
        upgraded.add((id == 9 ? builder.observer() : builder).start());
        return zab;
    }

    /** On a slow machine a call may fail for another reason first, but it must never succeed. */
    private static void assertHeldBack(Coordination zab, String reason) {
        long until = System.nanoTime() + DEADLINE.toNanos();
        while (true) {
            Throwable failure = zab.queue("mails", Codec.strings())
                    .cancel(1)
                    .handle((done, e) -> e)
                    .join();
            assertThat(failure).isNotNull();
            if (failure.toString().contains(reason)) {
                return;
            }
            assertThat(System.nanoTime() - until).as(failure::toString).isNegative();
        }
    }

    private void awaitWrite(int http) throws InterruptedException {
        long until = System.nanoTime() + DEADLINE.toNanos();
        while (true) {
            try {
                URI node = URI.create("http://127.0.0.1:" + http);
                if (client.send(node, "PUT", "/config/keys/a", new byte[1], DEADLINE)
                                .status()
                        == 200) {
                    return;
                }
            } catch (IOException e) {
                assertThat(System.nanoTime() - until).as(e::toString).isNegative();
            }
            assertThat(System.nanoTime() - until)
                    .as("a write of the recipes on an old node")
                    .isNegative();
            Background.pace(20);
        }
    }
}
