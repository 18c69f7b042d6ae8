package io.zab.http.internal.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.http.internal.Waits;
import io.zab.http.internal.admin.StatusRoute;
import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.recipes.AuditLog;
import io.zab.http.internal.recipes.OwnershipLog;
import io.zab.http.internal.recipes.RecipeRoutes;
import io.zab.recipes.Coordination;
import io.zab.server.cli.CommandRun;
import io.zab.server.client.NodeClient;
import io.zab.transport.InMemoryNetwork;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What the page and the commands show of a node whose disk refuses writes. */
@Tag("integration")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "deletes the log files that a running node has open")
class DamagedNodeTest {
    private static final Duration WAIT = Duration.ofSeconds(20);

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final List<ZabNode> nodes = new ArrayList<>();
    private final List<HttpServer> servers = new ArrayList<>();

    @TempDir
    private Path root;

    private void start(UnaryOperator<ZabNodeBuilder> first) throws Exception {
        for (int id = 1; id <= 3; id++) {
            Coordination zab = Coordination.create();
            ZabNodeBuilder builder = ZabNode.builder()
                    .id(id)
                    .peers("1=a:1,2=b:1,3=c:1")
                    .dataDir(root.resolve("node-" + id))
                    .mount(zab.mount())
                    .transport(network.transport(id));
            ZabNode node = (id == 1 ? first.apply(builder) : builder).start();
            nodes.add(node);
            HttpServer server = HttpServer.at(new InetSocketAddress("127.0.0.1", 0));
            servers.add(server);
            server.serve(new NodePage(node, zab)
                    .routes()
                    .or(StatusRoute.of(node, null, Map::of))
                    .or(new RecipeRoutes(node, zab, OwnershipLog.disabled(), server.timer())));
        }
        for (ZabNode node : nodes) {
            node.awaitMountsActive(WAIT);
        }
        ZabNode second = nodes.get(1);
        await(() -> second.moveLeadership(PeerId.of(2))
                .handle((_, failure) -> failure == null)
                .get());
    }

    private void startAndDeleteTheLogOfNode1() throws Exception {
        start(UnaryOperator.identity());
        try (Stream<Path> segments = Files.list(root.resolve("node-1/log"))) {
            for (Path segment : segments.toList()) {
                Files.delete(segment);
            }
        }
        await(() -> nodes.getFirst().status().diskLow());
    }

    @AfterEach
    void close() {
        servers.forEach(HttpServer::close);
        nodes.forEach(ZabNode::close);
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        Waits.until(WAIT, 20, () -> "a condition", condition::call);
    }

    private URI url(int id) {
        return URI.create("http://127.0.0.1:" + servers.get(id - 1).address().getPort());
    }

    private String summary(int id) throws IOException, InterruptedException {
        return String.valueOf(
                new NodeClient().get(url(id), "/live/state", WAIT).json().get("summary"));
    }

    private String status(int id) throws Exception {
        return CommandRun.expect(0, "status", "--server", url(id)).out();
    }

    @Test
    void lostFilesAreShownByTheNodeAndByTheOthers() throws Exception {
        startAndDeleteTheLogOfNode1();

        assertThat(summary(1)).contains("BAD", "Rejects writes", ".log");
        assertThat(status(1))
                .contains("writes     rejected: files of the data directory")
                .doesNotContain("disk low");
        await(() -> status(2).contains("it has lost files"));
        assertThat(summary(2)).contains("WARNING", "node 1");

        nodes.getLast().close();

        await(() -> summary(2).contains("Rejects writes"));
        assertThat(status(2)).contains("writes     rejected: the voters that are reachable");
    }

    @Test
    void lowDiskIsShownAsSuch() throws Exception {
        start(builder -> builder.diskReserve(1L << 50));
        await(() -> nodes.getFirst().status().diskLow());

        assertThat(summary(1)).contains("BAD", "Rejects writes", "below the reserve");
        assertThat(status(1)).contains("writes     rejected: disk space is low").doesNotContain("lost");
    }

    @Test
    void commandAsksADamagedNodeOnceAndThenTheNextOne() throws Exception {
        startAndDeleteTheLogOfNode1();

        try (AuditLog audit = new AuditLog()) {
            assertThat(CommandRun.expect(1, "config", "put", "a", "b", "--server", url(1))
                            .err())
                    .contains("Not done: zab config put a", ".log");
            assertThat(audit.lines()).singleElement().asString().endsWith("not applied");
        }
        CommandRun.expect(0, "config", "put", "a", "b", "--server", url(1) + "," + url(2));
    }
}
