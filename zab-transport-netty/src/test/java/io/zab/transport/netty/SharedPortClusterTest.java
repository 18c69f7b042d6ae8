package io.zab.transport.netty;

import static io.zab.transport.netty.TlsPeers.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.NodeStatus;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.testkit.transport.FreePorts;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs groups of real nodes over TLS. Each {@link Host} stands for a process with one transport and one port. */
@Tag("long")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SharedPortClusterTest {
    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final Timeouts TIMEOUTS =
            new Timeouts(Duration.ofSeconds(1), Duration.ofSeconds(10), Duration.ofSeconds(9));
    private static final TestKey KEY = TestAuthority.selfSigned();
    private static final List<Integer> IDS = List.of(1, 2, 3);

    @TempDir
    Path directory;

    private final SortedMap<PeerId, PeerAddress> addresses = FreePorts.addresses(4);
    private final Map<Integer, Host> hosts = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> endOfHang = new CompletableFuture<>();
    private final TlsPeers log = new TlsPeers();
    private List<String> groups = List.of();
    private boolean dynamic = true;
    private long reloadMillis = 10_000;

    /** Keeps all commands. The commands "hang" and "throw" do that on one node only. */
    private final class Commands implements StateMachine {
        final List<String> applied = new CopyOnWriteArrayList<>();
        final CompletableFuture<Void> hanging = new CompletableFuture<>();
        volatile boolean restored;
        private final int id;

        Commands(int id) {
            this.id = id;
        }

        @Override
        public byte[] apply(Transaction transaction) {
            String command =
                    StandardCharsets.UTF_8.decode(transaction.payload()).toString();
            if (command.equals("throw " + id)) {
                throw new IllegalStateException("a bug in one group");
            } else if (command.equals("hang " + id)) {
                hanging.complete(null);
                endOfHang.join();
            }
            applied.add(command);
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            List<String> copy = List.copyOf(applied);
            return out -> {
                out.writeInt(copy.size());
                for (String command : copy) {
                    out.writeInt(command.length());
                    out.write(command.getBytes(StandardCharsets.UTF_8));
                }
            };
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            applied.clear();
            for (int left = in.readInt(); left > 0; left--) {
                applied.add(new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8));
            }
            restored = true;
        }
    }

    private final class Host {
        final Map<String, ZabNode> nodes = new ConcurrentHashMap<>();
        final Map<String, Commands> states = new ConcurrentHashMap<>();
        private final int id;
        private final NettyTransport transport;

        Host(int id) {
            this.id = id;
            transport = NettyTransport.builder()
                    .tls(writeKeys(id, KEY.keyPem() + KEY.chainPem()))
                    .reloadMillis(reloadMillis)
                    .sharePort()
                    .build();
            hosts.put(id, this);
        }

        void open(String group) {
            open(group, _ -> {});
        }

        void open(String group, Consumer<ZabNodeBuilder> settings) {
            states.put(group, new Commands(id));
            ZabNodeBuilder builder = ZabNode.builder()
                    .cluster(group)
                    .id(id)
                    .peers(addresses.headMap(PeerId.of(4)).values())
                    .dataDir(directory.resolve(id + "-" + group))
                    .segmentBytes(1 << 20)
                    .snapshotEvery(10_000, 6 << 20)
                    .timeouts(TIMEOUTS)
                    .transport(transport)
                    .stateMachine(states.get(group));
            if (dynamic) {
                builder.dynamicMembership();
            }
            settings.accept(builder);
            nodes.put(group, builder.start());
        }

        void close() {
            CompletableFuture.allOf(nodes.values().stream()
                            .map(node -> CompletableFuture.runAsync(node::close, task -> new Thread(task).start()))
                            .toArray(CompletableFuture[]::new))
                    .orTimeout(DEADLINE.toSeconds(), TimeUnit.SECONDS)
                    .join();
            transport.close();
        }
    }

    @BeforeEach
    void recordLog() {
        log.record();
    }

    @AfterEach
    void closeAll() {
        endOfHang.complete(null);
        hosts.values().forEach(Host::close);
        log.stopRecording();
    }

    private Tls writeKeys(int id, String text) {
        return Tls.sharedKey(TestKey.write(directory.resolve(id + ".key"), text));
    }

    private void start(int count) throws Exception {
        groups = IntStream.range(0, count).mapToObj(i -> "g" + i).toList();
        for (int id : IDS) {
            groups.forEach(new Host(id)::open);
        }
        for (int id : IDS) {
            awaitReady(id);
        }
    }

    private ZabNode node(int id, String group) {
        return hosts.get(id).nodes.get(group);
    }

    private void awaitReady(int id) throws Exception {
        for (String group : groups) {
            node(id, group).awaitReady(DEADLINE);
        }
    }

    /** Writes a command, and repeats that if a change of leader has left its outcome unknown. */
    private void write(int id, String group, String command) {
        await(
                "a write to " + group,
                () -> node(id, group)
                        .propose(command.getBytes(StandardCharsets.UTF_8), DEADLINE)
                        .handle((_, failure) -> failure == null)
                        .join());
    }

    /** Writes through one host to each group, and checks that another host finds it in that group and in no other. */
    private void assertAllServe(List<String> serving, int writer, int reader) {
        String round = " " + System.nanoTime();
        serving.forEach(group -> write(writer, group, group + round));
        for (String group : serving) {
            List<String> applied = hosts.get(reader).states.get(group).applied;
            await("the write to " + group, () -> applied.contains(group + round));
            assertThat(applied).allMatch(command -> command.startsWith(group + " "));
        }
    }

    /** Returns the epoch and the role changes of every node of these groups. */
    private List<Object> elections(List<String> watched) {
        List<Object> all = new ArrayList<>();
        for (int id : IDS) {
            for (String group : watched) {
                NodeStatus status = node(id, group).status();
                all.add(List.of(status.epoch(), status.roleChanges()));
            }
        }
        return all;
    }

    private int leader(String group) {
        return node(1, group).status().leader().value();
    }

    @Test
    void theFirstGroupClosesAndReopensWithoutAnElectionInTheOthers() throws Exception {
        start(4);
        List<String> others = groups.subList(1, 4);
        List<Object> before = elections(others);

        node(1, "g0").close();

        await(
                "the reason in the status",
                () -> node(2, "g0").status().peers().stream()
                        .anyMatch(peer -> String.valueOf(peer.error()).contains("no node of cluster \"g0\" is open")));
        assertAllServe(groups, 2, 3);
        hosts.get(1).open("g0");
        assertAllServe(groups, 2, 1);
        assertThat(elections(others)).isEqualTo(before);
    }

    @Test
    void aNodeWithAMistypedNameSaysWhyItIsNotReady() throws Exception {
        start(2);

        hosts.get(1).open("gg1");

        await(
                "the reason in the status",
                () -> String.valueOf(node(1, "gg1").status().notReadyReason()).contains("no node of cluster \"gg1\""));
    }

    @Test
    void aGroupThatFailsCostsTheOthersNoElection() throws Exception {
        start(4);
        List<String> others = groups.subList(1, 4);
        List<Object> before = elections(others);
        int leader = leader("g0");
        int survivor = 1 + leader % 3;

        write(survivor, "g0", "throw " + leader);

        await("the failure", () -> node(leader, "g0").status().failure() != null);
        write(survivor, "g0", "after the failure");
        assertAllServe(others, leader, survivor);
        assertThat(elections(others)).isEqualTo(before);
    }

    @Test
    void aGroupThatHangsInApplyCostsTheOthersNoElection() throws Exception {
        start(4);
        List<String> others = groups.subList(1, 4);
        List<Object> before = elections(others);
        int leader = leader("g0");
        int survivor = 1 + leader % 3;

        write(survivor, "g0", "hang " + leader);

        hosts.get(leader).states.get("g0").hanging.get(DEADLINE.toSeconds(), TimeUnit.SECONDS);
        // That takes three follower timeouts, so any other group that the hang stalled has had an election by then.
        await("the stuck node's report", () -> !node(leader, "g0").status().ready());
        assertAllServe(others, leader, survivor);
        assertThat(elections(others)).isEqualTo(before);
    }

    @Test
    void aGroupThatReceivesAFullCopyCostsTheOthersNoElection() throws Exception {
        start(4);
        List<String> others = groups.subList(1, 4);
        List<Object> before = elections(others);
        node(3, "g0").close();
        Files.move(directory.resolve("3-g0"), directory.resolve("lost"));
        for (int i = 0; i < 32; i++) {
            write(1, "g0", "g0 " + "x".repeat(512 << 10));
        }

        hosts.get(3).open("g0");

        assertAllServe(groups, 1, 3);
        assertThat(hosts.get(3).states.get("g0").restored).isTrue();
        assertThat(elections(others)).isEqualTo(before);
    }

    @Test
    void observersJoinEveryGroupAndReturnToAReopenedNode() throws Exception {
        start(4);
        Host observers = new Host(40_000);

        groups.forEach(group -> observers.open(group, ZabNodeBuilder::observer));

        assertAllServe(groups, 40_000, 1);
        assertAllServe(groups, 2, 40_000);
        node(1, "g0").close();
        hosts.get(1).open("g0");
        node(1, "g0").awaitReady(DEADLINE);
        node(2, "g0").close();
        assertAllServe(groups, 40_000, 1);
        await(
                "the observer's link",
                () -> node(40_000, "g0").status().peers().stream()
                        .anyMatch(peer -> peer.id().value() == 1 && peer.connected()));
    }

    @Test
    void oneGroupMovesToAnotherHostWhileTheOthersKeepTheirVoters() throws Exception {
        start(4);
        List<String> others = groups.subList(1, 4);
        List<Object> before = elections(others);
        Host fourth = new Host(4);
        fourth.open("unrelated", builder -> builder.peers(List.of(addresses.get(PeerId.of(4)))));
        fourth.open("g0", builder -> builder.peers(addresses.values()));

        var members = node(2, "g0")
                .admin()
                .change(VoterChange.create().add(4).remove(1), DEADLINE)
                .join();

        assertThat(members.voters()).containsExactly(PeerId.of(2), PeerId.of(3), PeerId.of(4));
        node(1, "g0").close();
        node(2, "g0").close();
        assertAllServe(List.of("g0"), 3, 4);
        assertAllServe(others, 1, 2);
        assertThat(elections(others)).isEqualTo(before);
    }

    @Test
    void allGroupsServeThroughARotationOfTheSharedKey() throws Exception {
        reloadMillis = 500;
        start(4);
        TestKey next = TestAuthority.selfSigned();

        for (String keys : List.of(
                KEY.keyPem() + KEY.chainPem() + next.chainPem(),
                next.keyPem() + KEY.chainPem() + next.chainPem(),
                next.keyPem() + next.chainPem())) {
            assertThat(log.logged("no longer trusted")).isEmpty();
            for (int id : IDS) {
                String reloaded = "Peer " + id + ": reloaded";
                int before = log.logged(reloaded).size();
                writeKeys(id, keys);
                await("a reload in each group", () -> log.logged(reloaded).size() >= before + groups.size());
                assertAllServe(groups, id, 1 + id % 3);
            }
        }

        for (String group : groups) {
            assertThat(log.logged("[" + group + "]")).anyMatch(line -> line.contains("no longer trusted"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aHostWithManyGroupsRestartsQuietlyAndCausesNoElection(boolean dynamicMembership) throws Exception {
        dynamic = dynamicMembership;
        start(16);
        hosts.get(3).close();
        assertAllServe(groups, 1, 2);
        List<Long> epochs =
                groups.stream().map(group -> node(1, group).status().epoch()).toList();
        int warnings = log.logged("WARN").size();

        // While only the first group is open, it completes the handshakes of all others.
        Host restarted = new Host(3);
        restarted.open("g0");
        for (String group : groups.subList(1, groups.size())) {
            await(
                    "a call of " + group,
                    () -> node(1, group).status().peers().stream()
                            .anyMatch(peer -> String.valueOf(peer.error()).contains("no node of cluster")));
        }
        groups.subList(1, groups.size()).forEach(restarted::open);

        awaitReady(3);
        assertAllServe(groups, 3, 1);
        assertThat(groups.stream().map(group -> node(1, group).status().epoch()))
                .isEqualTo(epochs);
        assertThat(log.logged("WARN").stream().skip(warnings)).noneMatch(line -> line.contains("handshake"));
    }
}
