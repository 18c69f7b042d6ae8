package io.zab.server.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Storage;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.embedded.Zab;
import io.zab.http.internal.http.RawClient;
import io.zab.server.kv.KvStore;
import io.zab.transport.Endpoint;
import io.zab.transport.Hello;
import io.zab.transport.InMemoryNetwork;
import io.zab.transport.LinkListener;
import io.zab.transport.Transport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Embedded voters without {@code zab.dynamic-membership}, over TCP. */
@Tag("long")
class DefaultMembershipTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    private final Map<Integer, Zab> running = new TreeMap<>();
    private final Properties settings = new Properties();
    private LocalShell shell;

    @TempDir
    Path directory;

    @BeforeEach
    void openShell() throws IOException {
        shell = new LocalShell(directory);
    }

    @AfterEach
    void stopNodes() throws Exception {
        shell.close();
        running.values().forEach(Zab::close);
    }

    @Test
    void serverJoinsAnEmbeddedClusterWithOneCommand() throws Exception {
        restart(1, 1).awaitMountsActive(WAIT);
        shell.start("start --observer --peers 1=127.0.0.1:7401 --data a --http 8081", "://");
        shell.json("config put colour blue --server 8081");

        shell.node("--observer --peers 1=127.0.0.1:7401 --data b --http 8082");
        RawClient.await("a refusal that names the flag", () -> status(8082).contains("--name default"));
    }

    @Test
    void fixedClusterOpensByARollingRestartAndReportsAShortenedList() throws Exception {
        settings.put("zab.dynamic-membership", false);
        IntStream.of(1, 2, 3).forEach(id -> restart(id, 3));
        node(1).awaitMountsActive(WAIT);
        settings.remove("zab.dynamic-membership");
        for (int id = 1; id <= 3; id++) {
            assertThat(node(3).admin().members().level()).isEqualTo(1);
            restart(id, 3).awaitReady(WAIT);
        }

        ZabNode mistaken = restart(1, 2);
        RawClient.await("the advice", () -> mistaken.health().ready().reason().contains("zab.peers lists [1, 2]"));
        assertThat(mistaken.health().ready().ok()).isFalse();
        RawClient.await(
                "the removal",
                () -> mistaken.admin()
                        .change(VoterChange.create().remove(3), WAIT)
                        .handle((_, failure) -> failure == null)
                        .join());
        awaitVoters(2);
    }

    @Test
    void editedListGrowsAndShrinksAClusterThatFollowsIt() throws Exception {
        settings.put("zab.follow-peers", true);
        restart(1, 1).awaitMountsActive(WAIT);
        IntStream.of(3, 2, 1).forEach(id -> restart(id, 3));
        awaitVoters(3);

        restart(1, 2);
        restart(2, 2);
        awaitVoters(2);
    }

    @Test
    void transportOfLevelOneStartsWithFixedVoters() {
        InMemoryNetwork network = new InMemoryNetwork();
        Transport levelOne = new Transport() {
            @Override
            public Endpoint open(
                    Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> addresses, LinkListener listener) {
                return network.transport(1).open(hello, addresses, listener);
            }

            @Override
            public void close() {}
        };
        try (ZabNode node = ZabNode.builder()
                .id(1)
                .peers("1=a:1")
                .storage(Storage.inMemory())
                .stateMachine(new KvStore())
                .transport(levelOne)
                .start()) {
            assertThat(node.admin().members().level()).isEqualTo(1);
        }
    }

    @Test
    void budgetForOnlyOneVoterStartsWithFixedVoters() {
        settings.put("zab.memory-budget", "24MB");
        assertThat(restart(1, 1).admin().members().level()).isEqualTo(1);
    }

    private String status(int port) {
        CommandRun run = shell.runOnce("status --server " + port);
        RawClient.await("the status", run::hasEnded);
        return run.out();
    }

    private void awaitVoters(int count) {
        RawClient.await(
                count + " ready voters",
                () -> IntStream.rangeClosed(1, count)
                        .mapToObj(this::node)
                        .allMatch(node -> node.health().ready().ok()
                                && node.admin().members().voters().size() == count));
    }

    private ZabNode node(int id) {
        return running.get(id).node();
    }

    private ZabNode restart(int id, int listed) {
        if (running.containsKey(id)) {
            running.remove(id).close();
        }
        settings.put("zab.id", id);
        settings.put(
                "zab.peers",
                IntStream.rangeClosed(1, listed)
                        .mapToObj(peer -> peer + "=127.0.0.1:" + shell.port(7400 + peer))
                        .collect(joining(",")));
        settings.put("zab.data-dir", directory.resolve("n" + id));
        settings.put("zab.tls.enabled", false);
        settings.put("zab.bootstrap-wait", "0s");
        running.put(id, Zab.start(settings));
        return node(id);
    }
}
