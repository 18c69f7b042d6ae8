package io.zab.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.http.HttpServer;
import io.zab.server.http.RawClient;
import io.zab.server.http.Response;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Puts the gate before a route that accepts everything. */
@Tag("integration")
class TokenGateTest {
    private static final List<String> RIGHTS = List.of("read", "write", "admin");
    private static HttpServer server;

    @BeforeAll
    static void start() throws IOException {
        Tokens tokens = new Tokens("0123456789abcdef-all read,write,admin\n"
                + RIGHTS.stream()
                        .map(right -> "0123456789abcdef-" + right + " " + right)
                        .collect(Collectors.joining("\n")));
        server = HttpServer.at(new InetSocketAddress("127.0.0.1", 0));
        server.serve(
                (request, threads) -> CompletableFuture.completedFuture(Response.json(200, "served")),
                new TokenGate(() -> tokens));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static int status(String request, String token) throws IOException {
        try (RawClient client = new RawClient(server.address().getPort())) {
            return client.head(request, "Authorization: bearer 0123456789abcdef-" + token)
                    .readHead()
                    .status();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "GET /kv/a/b, read",
        "HEAD /kv/../health/live, read",
        "GET /entries, read",
        "GET /live/state, read",
        "GET /config/watch, read",
        "GET /status, read admin",
        "GET /members, read admin",
        "PUT /kv/a, write",
        "POST /locks/a, write",
        "POST /queues/take, write",
        "POST /queues/a/take, all",
        "DELETE /work/a/items/b, write",
        "POST /members, admin",
        "POST /leader, admin",
        "POST /backup, admin"
    })
    void routeNeedsItsRight(String request, String allowed) throws IOException {
        assertThat(status(request, "unknown")).isEqualTo(401);
        assertThat(status(request, "all")).isEqualTo(200);
        for (String right : RIGHTS) {
            assertThat(status(request, right)).as(right).isEqualTo(allowed.contains(right) ? 200 : 403);
        }
    }

    @Test
    void everyReleasedRouteHasARight() throws IOException {
        List<String> routes = Files.readAllLines(Path.of("../compatibility/names/routes.txt"));

        assertThat(routes).isNotEmpty();
        for (String route : routes) {
            assertThat(status(route.replaceAll("\\{\\w*}", "a"), "all"))
                    .as(route)
                    .isEqualTo(200);
        }
    }

    @Test
    void routeWithoutARightIsNotServed() throws IOException {
        assertThat(status("GET /new", "all")).isEqualTo(404);
        assertThat(status("GET /health/new", "unknown")).isEqualTo(401);
        assertThat(status("DELETE /queues/a", "all")).isEqualTo(405);
    }

    @Test
    void healthRoutesAndThePagesFilesAreOpen() throws IOException {
        for (String path : List.of("/health/live", "/health/ready", "/health/safe-to-restart", "/", "/live/page.js")) {
            assertThat(status("GET " + path, "unknown")).as(path).isEqualTo(200);
        }
    }

    @Test
    void rejectsAWriteBeforeItsBodyArrives() throws IOException {
        try (RawClient client = new RawClient(server.address().getPort())) {
            RawClient.Reply reply =
                    client.head("PUT /kv/a", "Content-Length: 1000000").read();

            assertThat(reply.status()).isEqualTo(401);
            assertThat(reply.headers()).containsValue("Bearer realm=\"zab\"");
            assertThat(reply.body()).contains("not_applied");
        }
    }
}
