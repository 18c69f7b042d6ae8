package io.zab.http.internal.port;

import static io.zab.http.internal.port.Application.OPERATOR;
import static io.zab.http.internal.port.Application.PROBES;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.embedded.TestServer;
import io.zab.embedded.Zab;
import io.zab.http.internal.http.RawClient;
import io.zab.http.internal.http.RawClient.Reply;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The probes of an application's node or client answer in every state. */
@Tag("integration")
class ApplicationProbesTest {
    private Application app;

    @BeforeEach
    void configure(@TempDir Path directory) {
        app = new Application(directory);
    }

    @AfterEach
    void close() {
        app.close();
    }

    private List<Integer> probes() {
        return probes("GET");
    }

    private List<Integer> probes(String method) {
        return PROBES.stream()
                .map(path -> app.ask(method + " " + path).status())
                .toList();
    }

    @Test
    void optionsGetsTheStatusOfEachCheckAndOpensNoOtherRoute() throws Exception {
        app.withVoters(3).withTokens().start();

        assertThat(probes("OPTIONS")).containsExactly(200, 503, 503);
        try (RawClient balancer = new RawClient(app.port)) {
            assertThat(balancer.write("OPTIONS /health/started HTTP/1.0\r\n\r\n")
                            .read()
                            .status())
                    .isEqualTo(200);
        }
        for (String path : List.of("/", "*", "/metrics", "/status", "/health/../status")) {
            assertThat(app.ask("OPTIONS " + path).status()).as(path).isEqualTo(401);
        }
    }

    @Test
    void startThatHangsIsLiveButHasNotStarted() throws Exception {
        app.withTokens().start().total.propose(1L).get(60, SECONDS);
        app.zab.close();
        app.resumed = new CompletableFuture<>();

        CompletableFuture<Application> started = CompletableFuture.supplyAsync(app::start);

        app.await("/health/live", 200);
        assertThat(probes()).containsExactly(200, 503, 503);
        assertThat(probes("OPTIONS")).containsExactly(200, 503, 503);
        assertThat(app.ask("GET /health/started").status()).isEqualTo(503);
        Reply write = app.ask("PUT /config/keys/a", OPERATOR);
        assertThat(write.status()).isEqualTo(503);
        assertThat(write.body()).contains("has been starting for", "not_applied");

        app.resumed.complete(true);
        started.get(60, SECONDS);
        assertThat(app.ask("GET /health/started").status()).isEqualTo(200);
        app.await("/health/ready", 200);
    }

    @Test
    void voterIsLiveAndNotReadyDuringALongReplay() throws Exception {
        app.withVoters(1)
                .set("zab.startup-timeout", "60s")
                .start()
                .total
                .propose(1L)
                .get(60, SECONDS);
        app.zab.close();
        app.resumed = new CompletableFuture<>();

        CompletableFuture<Application> started = CompletableFuture.supplyAsync(app::start);

        app.await("/health/live", 200);
        assertThat(app.ask("GET /health/ready").status()).isEqualTo(503);
        app.resumed.complete(true);
        started.get(60, SECONDS);
        app.await("/health/ready", 200);
    }

    @Test
    void nodeWithoutAQuorumIsLiveAndServesItsMetersAndStatus() throws Exception {
        app.withVoters(3).withTokens().start();

        assertThat(probes()).containsExactly(200, 503, 503);
        assertThat(app.ask("GET /health/started").status()).isEqualTo(200);
        assertThat(app.ask("GET /metrics").body()).contains("zab_peer_connected{", "zab_tls_");
        assertThat(app.ask("GET /status", OPERATOR).body()).contains("peer 2 at 127.0.0.1");
    }

    @Test
    void portStaysOpenAfterAFatalError() throws Exception {
        app.start().crash();

        assertThat(probes()).containsExactly(503, 503, 200);
        assertThat(app.ask("GET /metrics").body()).containsPattern("zab_health\\{check=\"live\".* 0.0");
    }

    @Test
    void probesAnswerBesideAHundredHalfSentRequests() throws Exception {
        app.withTokens().start();
        List<RawClient> slow = new ArrayList<>();
        try {
            for (int i = 0; i < 50; i++) {
                slow.add(new RawClient(app.port).write("GET /health/live HTTP/1.1\r\nHost: loc"));
                slow.add(new RawClient(app.port)
                        .head("PUT /config/keys/a", OPERATOR, "Content-Length: 100")
                        .write("half"));
            }

            assertThat(probes()).startsWith(200, 200);
            assertThat(app.ask("GET /metrics").status()).isEqualTo(200);
            // The probes have not waited for the server to drop the others.
            assertThat(slow.get(0).write("alhost\r\n\r\n").read().status()).isEqualTo(200);
        } finally {
            for (RawClient client : slow) {
                client.close();
            }
        }
    }

    @Test
    void clientIsReadyFromItsFirstConnectionOnAndServesOnlyProbesAndMeters() throws Exception {
        try (TestServer server = TestServer.start()) {
            app.settings.clear();
            app.settings.putAll(server.clientProperties("shop"));
            app.withTokens()
                    .set("zab.http.address", app.port)
                    .set("zab.metrics.recipe-names", "emails")
                    .set("zab.startup-timeout", "0s");
            server.closePort();
            app.zab = Zab.start(app.settings);
            assertThat(probes()).containsExactly(200, 503, 200);

            server.openPort();
            app.await("/health/ready", 200);
            assertThat(app.ask("GET /metrics").body())
                    .contains("zab_locks_held{name=\"emails\"", "zab_node=\"client\"");
            assertThat(app.ask("GET /status", OPERATOR).body()).contains("has no node");

            server.closePort();
            RawClient.await(
                    "the client notices the outage",
                    () -> !app.zab.health().ready().ok());
            assertThat(probes()).containsExactly(200, 200, 200);
            assertThat(app.ask("GET /metrics").status()).isEqualTo(200);

            server.openPort();
            app.zab.close();
            ApplicationLifeTest.assertPortHasEnded(app.port);
        }
    }
}
