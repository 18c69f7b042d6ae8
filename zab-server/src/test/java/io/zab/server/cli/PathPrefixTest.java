package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.zab.server.client.NodeClient;
import io.zab.server.program.ExitStatus;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands through a proxy that serves a node below a path, and removes that path from each request. */
@Tag("integration")
@Timeout(240)
class PathPrefixTest {
    private static final String PREFIX = "/zab/caf%C3%A9";
    private static final String TIMEOUT = " --timeout 60000";

    private static final NodeClient HTTP = new NodeClient();
    private static final ExecutorService THREADS = Executors.newVirtualThreadPerTaskExecutor();
    private static final List<String> OUTSIDE_THE_PREFIX = new CopyOnWriteArrayList<>();

    @TempDir
    static Path directory;

    private static LocalShell shell;
    private static URI node;
    private static HttpServer proxy;

    @BeforeAll
    static void start() throws Exception {
        shell = new LocalShell(directory);
        shell.node("--id 1 --peers 1=127.0.0.1:7401 --data data --http 8081");
        shell.run(0, "put ready yes --server 8081" + TIMEOUT);
        node = URI.create("http://127.0.0.1:" + shell.port(8081));
        proxy = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", PathPrefixTest::forward);
        proxy.setExecutor(THREADS);
        proxy.start();
    }

    @AfterAll
    static void stop() throws Exception {
        proxy.stop(0);
        THREADS.shutdownNow();
        shell.close();
    }

    @BeforeEach
    void forgetRequests() {
        OUTSIDE_THE_PREFIX.clear();
    }

    private static void forward(HttpExchange exchange) throws IOException {
        try (exchange) {
            String target = exchange.getRequestURI().toString();
            if (!target.startsWith(PREFIX + "/")) {
                OUTSIDE_THE_PREFIX.add(target);
                exchange.sendResponseHeaders(404, -1);
                return;
            }
            NodeClient.Answer answer = HTTP.send(
                    node,
                    exchange.getRequestMethod(),
                    target.substring(PREFIX.length()),
                    exchange.getRequestBody().readAllBytes(),
                    Duration.ofSeconds(60));
            if (answer.etag() != null) {
                exchange.getResponseHeaders().add("ETag", "\"" + answer.etag() + "\"");
            }
            exchange.sendResponseHeaders(answer.status(), 0);
            exchange.getResponseBody().write(answer.body());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static String through(String path) {
        return " --server http://127.0.0.1:" + proxy.getAddress().getPort() + path + TIMEOUT;
    }

    @Test
    void everyKindOfRequestStaysBelowThePrefix() throws Exception {
        for (String command : List.of(
                "status",
                "members",
                "transfer --to 1",
                "compare",
                "snapshot",
                "finish-upgrade",
                "backup --out backup",
                "put a b",
                "get a",
                "delete a",
                "config put a b",
                "config list",
                "queue offer mails hello",
                "queue take mails",
                "queue list",
                "job list",
                "instances",
                "usage")) {
            shell.run(0, command + through(PREFIX + "/"));
        }

        assertThat(OUTSIDE_THE_PREFIX).isEmpty();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "runs true")
    void lockIsTakenRenewedAndReleasedBelowThePrefix() throws Exception {
        shell.run(0, "lock report" + through(PREFIX) + " -- true");

        assertThat(OUTSIDE_THE_PREFIX).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {PREFIX, PREFIX + "//", PREFIX + "/#queue/a%20b%20c", PREFIX + "/?x=1", "/zab/caf\u00E9"})
    void addressAsABrowserShowsItReachesTheNode(String path) throws Exception {
        assertThat(shell.run(0, "get ready" + through(path)).out()).contains("yes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "members", "compare", "transfer", "get ready", "put a b", "config put a b"})
    void pathThatReachesTheNodeIsNamedAsTheCause(String command) throws Exception {
        CommandRun run = shell.run(ExitStatus.FAILED, command + " --server " + node + "/status");

        assertThat(run.err()).contains("serves nothing below /status", "--server");
    }
}
