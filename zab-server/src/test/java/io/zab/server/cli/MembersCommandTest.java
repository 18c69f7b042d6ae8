package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.http.RawClient;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.json.Json;
import io.zab.http.internal.json.JsonReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The {@code members} command and route, and the membership options of {@code node}. */
@Timeout(240)
@Tag("long")
class MembersCommandTest {
    private static final String ONE = " --peers 1=127.0.0.1:7401";
    private static final String TWO = ONE + ",2=127.0.0.1:7402";

    @TempDir
    Path directory;

    private LocalShell shell;

    @BeforeEach
    void openShell() throws Exception {
        shell = new LocalShell(directory);
    }

    @AfterEach
    void stopNodes() throws Exception {
        shell.close();
    }

    @Test
    void anyNodeTakesAChangeAndGivesAdviceInOptions() throws Exception {
        shell.node("--dynamic --id 1 --data n1 --http 8081" + ONE);
        shell.json("put a 1 --server 8081");
        shell.node("--dynamic --id 2 --data n2 --http 8082" + TWO);
        shell.json("get a --server 8082");

        assertThat(shell.run(1, "members --add 2 --server 8082").err()).contains("--settings-updated");
        assertThat(shell.run(0, "members --remove 7 --server 8082").out())
                .contains("nothing was changed", "Node 7 is not a voter")
                .doesNotContain("complete");
        assertThat(shell.run(1, "members --add 2 --server 8081").err())
                .contains("--settings-updated", "--peers")
                .doesNotContain("()");
        assertThat(shell.run(1, "members --remove 1 --server 8081").err()).contains("0 voters");
        assertThat(refusalAtDeadline("members --add 7 --remove 1 --server 8081 --settings-updated"))
                .contains("peer 7 is not connected", "in --peers");
        assertThat(shell.run(0, "members --server 8081").out())
                .contains(
                        "voters     1\n",
                        "observers  2\n",
                        "node 2     127.0.0.1:",
                        "cluster id " + shell.json("status --server 8082").get("clusterId"));

        // Nothing listens at the first server, and the second is not the leader.
        CommandRun change = shell.runOnce("members --add 2 --remove 1 --server 8083,8082,8081 --json --timeout 60000");
        assertThat(change.status()).as(change::err).isZero();
        assertThat(JsonReader.parseObject(change.out()))
                .containsEntry("voters", List.of(2L))
                .containsEntry("pendingVoters", List.of());
        // Node 1 may still answer the repeated change, until it has transferred its leadership.
        assertThat(shell.json("members --add 2 --remove 1 --server 8081,8082")).containsEntry("voters", List.of(2L));
        shell.json("put a 2 --server 8081");
        assertThat(shell.run(0, "status --server 8081 --timeout 60000").out())
                .contains("the node is an observer", "voters     2\n")
                .doesNotContain("learner");
    }

    @Test
    void joinOnlyNodeWaitsAndInvalidIdentityOrBindOptionsAreNamed() throws Exception {
        assertThat(shell.run(2, "node --id 1 --data n1 --http 8081 --bind a:b:c" + ONE)
                        .err())
                .contains("--bind");
        assertThat(shell.run(2, "node --id 1 --data n1 --http 8081 --cluster-id orders" + ONE)
                        .err())
                .contains("--cluster-id orders is not a cluster id");

        shell.node("--id 1 --data n1 --http 8081 --join-only --bind 127.0.0.1" + ONE);

        assertThat(shell.run(0, "status --server 8081 --timeout 60000").out()).contains("without --join-only");
    }

    /** The key-value store serves before the recipes do, and their routes answer 503 until then. */
    private boolean recipesAreActive(int port) {
        try (RawClient client = new RawClient(shell.port(port))) {
            return client.ask("DELETE /jobs/absent").status() != 503;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void nodeRunsStandaloneOnlyOnRequestAndCanThenGrow() throws Exception {
        assertThat(shell.run(2, "node --data n1 --http 8081").err()).contains("--peers is missing");
        assertThat(shell.run(2, "node --standalone" + ONE).err()).contains("cannot be combined with --peers");
        assertThat(shell.run(2, "node --id 1 --http 8081" + ONE).err()).contains("--data is missing");
        CommandRun standalone = shell.node("--standalone --data n1 --http 8081");
        shell.json("put a 1 --server 8081");
        assertThat(standalone.err()).contains("runs standalone");
        RawClient.await("the activation of the recipes", () -> recipesAreActive(8081));
        try (RawClient client = new RawClient(shell.port(8081))) {
            assertThat(client.ask("DELETE /jobs/a/runs/1", "X-Forwarded-For: 192.0.2.1")
                            .status())
                    .isEqualTo(403);
            assertThat(client.ask("DELETE /jobs/a", "X-Forwarded-For: 192.0.2.1")
                            .status())
                    .isEqualTo(403);
            assertThat(client.ask("DELETE /jobs/a").status()).isEqualTo(404);
            assertThat(client.ask("DELETE /holds/a/1", "X-Forwarded-For: 192.0.2.1")
                            .status())
                    .isEqualTo(403);
        }
        standalone.stop();

        shell.node("--dynamic --id 1 --data n1 --http 8083" + TWO);
        shell.node("--dynamic --id 2 --data n2 --http 8082" + TWO);

        assertThat(shell.json("members --add 2 --server 8083")).containsEntry("voters", List.of(1L, 2L));
        assertThat(shell.run(0, "get a --server 8082 --timeout 60000").out()).startsWith("1");
    }

    @Test
    void observerChoosesItsIdAndServesEveryRouteOverTls() throws Exception {
        shell.run(0, "keygen --out key");
        shell.node("--dynamic --id 1 --data n1 --http 8081 --shared-key key" + ONE);
        CommandRun observer =
                shell.node("--observer --data o --http 8091 --shared-key key --ownership-log log --lease 60000" + ONE);

        shell.json("put a 1 --server 8091");
        shell.json("config put b 2 --server 8091");
        shell.json("work put group item --server 8091");
        shell.json("queue offer mail hello --server 8081");
        Object receipt = shell.json("queue take mail --no-ack --server 8091").get("receipt");
        shell.json("queue ack mail " + receipt + " --server 8081,8091");
        shell.json("backup --out backup --server 8091");

        Map<String, Object> members = shell.json("members --server 8091");
        Object id = members.get("id");
        assertThat((Long) id).isGreaterThanOrEqualTo(32_768);
        assertThat(members).containsEntry("voters", List.of(1L)).containsEntry("observers", List.of(id));
        assertThat(observer.out().lines()).isNotEmpty().allMatch(line -> line.contains("node " + id));
        try (RawClient client = new RawClient(shell.port(8091))) {
            for (String path :
                    "/ /metrics /dump?timeout=60000 /entries?timeout=60000 /health/ready /health/safe-to-restart"
                            .split(" ")) {
                assertThat(client.ask("GET " + path).status()).as(path).isEqualTo(200);
            }
            assertThat(client.ask("POST /locks/billing?timeout=60000").status()).isEqualTo(200);
        }
        assertThat(directory.resolve("log")).content().contains("\"node\":" + id + ",");
        assertThat(shell.run(1, "members --add " + id + " --server 8081").err()).contains("--observer");
    }

    @Test
    void administrativeCommandsTryTheNextServerAfterA403() throws Exception {
        shell.node("--dynamic --id 1 --data n1 --http 8081" + ONE);
        shell.json("put a 1 --server 8081");
        var refusing = com.sun.net.httpserver.HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        refusing.createContext("/", exchange -> {
            byte[] body = "{\"error\":\"loopback only\"}".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(403, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        refusing.start();
        try {
            String server = " --server " + refusing.getAddress().getPort();
            assertThat(shell.json("members --add 1" + server + ",8081")).containsEntry("voters", List.of(1L));
            assertThat(shell.json("backup --out backup" + server + ",8081")).containsKey("zxid");
            assertThat(shell.run(1, "members --add 1" + server).err()).contains("loopback only");
        } finally {
            refusing.stop(0);
        }
    }

    @Test
    void observerWithAVotersIdIsAUsageError() throws Exception {
        assertThat(shell.run(2, "node --observer --id 1 --data o --http 8091" + ONE)
                        .err())
                .contains("--observer is set, but --id 1 is in --peers");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void routeRejectsBadRequestsAndAFixedClusterRefusesChanges() throws Exception {
        shell.node("--dynamic=false --id 1 --data n1 --http 8081" + ONE);

        assertThat(shell.run(1, "members --add 2 --server 8081").err()).contains("without --dynamic=false");
        assertThat(shell.json("members --server 8081")).containsEntry("level", 1L);
        for (String query :
                "|add=|add=x|add=%zz|add=2&add=3|add=2&remove=2|add=2&remvoe=1|add=2&settingsUpdated=yes|add=2&timeout=0"
                        .split("\\|")) {
            assertThat(status("POST /members?" + query, "localhost")).as(query).isEqualTo(400);
        }
        assertThat(status("POST /members?add=2%2C3", "localhost")).isEqualTo(409);
        assertThat(status("GET /members?add=2", "localhost")).isEqualTo(400);
        assertThat(status("DELETE /members", "localhost")).isEqualTo(405);
        assertThat(status("POST /members?add=2", "site.example")).isEqualTo(403);
        assertThat(status("GET /members", "site.example")).isEqualTo(200);
    }

    @Test
    void lostResponseIsReportedAsAnUnknownOutcome() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout(60_000);
            CommandRun change = new CommandRun("members", "--add", "2", "--server", "" + server.getLocalPort());
            try (Socket quorumProbe = server.accept()) {
                assertThat(quorumProbe.getInputStream().readNBytes(12))
                        .asString(StandardCharsets.US_ASCII)
                        .isEqualTo("GET /status ");
            }
            try (Socket request = server.accept()) {
                assertThat(request.getInputStream().read()).isEqualTo('P');
            }

            assertThat(change.status()).as(change::err).isEqualTo(3);
            assertThat(change.err()).contains("outcome is unknown", "Repeat");
        }
    }

    @Test
    void leaderThatRemovedItselfReportsSuccessWithoutAWarning() throws Exception {
        Map<String, Object> view = Json.object("id", 1, "ready", false, "leader", null, "voters", List.of(2));
        try (HttpServer server = HttpServer.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            server.serve((_, _) -> CompletableFuture.completedFuture(Response.json(200, view)));

            assertThat(CommandRun.expect(
                                    0,
                                    "members",
                                    "--remove",
                                    1,
                                    "--server",
                                    server.address().getPort())
                            .out())
                    .contains("node 1 is transferring its leadership", "an empty directory")
                    .doesNotContain("outdated", "unknown");
        }
    }

    /** Returns the error of a change that waits until its deadline, which must not pass before the leader examines it. */
    private String refusalAtDeadline(String change) throws Exception {
        for (int millis = 300; ; millis *= 4) {
            String error = shell.run(1, change + " --timeout " + millis).err();
            if (!error.contains("had not examined") || millis > 10_000) {
                return error;
            }
        }
    }

    private int status(String request, String host) throws Exception {
        try (RawClient client = new RawClient(shell.port(8081))) {
            return client.write(request + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n")
                    .read()
                    .status();
        }
    }
}
