package io.zab.http.internal.http;

import static io.zab.http.internal.http.RawClient.await;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.embedded.internal.Key;
import io.zab.http.internal.access.ApiSecurity;
import io.zab.http.internal.access.HttpsCertificateTest;
import io.zab.http.internal.admin.HealthRoutes;
import io.zab.http.internal.http.RawClient.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A port with 16 connections, and with deadlines that never pass, so that only its limits can make room. */
@Tag("integration")
class PortLimitsTest {
    private static final int CONNECTIONS = 16;
    private static final String TOKEN = "Authorization: Bearer accepted";

    private final List<RawClient> clients = new ArrayList<>();
    private final CompletableFuture<Response> answer = new CompletableFuture<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private HttpServer server;

    @BeforeEach
    void serve() throws IOException {
        serve(null);
    }

    private void serve(Supplier<SSLContext> https) throws IOException {
        Duration never = Duration.ofHours(1);
        server = new HttpServer(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                new Bounds(CONNECTIONS, 1 << 20, never, never),
                https,
                new PortThreads(),
                Key::flag,
                Runnable::run);
        Routes routes = new Routes() {
            @Override
            public CompletableFuture<Response> handle(Request request, Executor threads) {
                if (request.query().containsKey("wait")) {
                    waiting.incrementAndGet();
                    return answer;
                }
                return CompletableFuture.completedFuture(Response.bytes(200, "text/plain", request.body()));
            }

            @Override
            public boolean needsQuorum(String path) {
                return !path.equals("/metrics");
            }
        };
        server.serve(HealthRoutes.starting(() -> "starting").or(routes), (request, _) -> {
            if (request.path().equals("/secret")) {
                return Gate.Decision.rejected(Response.error(401, "no token"));
            }
            boolean token = request.header("Authorization") != null;
            return new Gate.Decision(null, token ? new Gate.Token("member", true, true, false) : null);
        });
    }

    @AfterEach
    void nothingRemainsAfterTheClientsLeave() throws IOException {
        try {
            answer.complete(Response.json(200, "done"));
            for (RawClient client : clients) {
                client.close();
            }
            await("requests end", () -> server.inFlight() == 0);
            await("connections close", () -> server.connections() == 0);
        } finally {
            server.close();
        }
    }

    private RawClient connect() throws IOException {
        clients.add(new RawClient(server.address().getPort()));
        return clients.getLast();
    }

    private int probe() throws IOException {
        return connect().ask("GET /health/live").status();
    }

    private void startWaiting(int count, String request, String... headers) throws IOException {
        int expected = waiting.get() + count;
        for (int i = 0; i < count; i++) {
            connect().head(request + "?wait", headers);
        }
        await("the requests wait", () -> waiting.get() == expected);
    }

    private void flood(String beginning) throws IOException {
        for (int i = 0; i < 3 * CONNECTIONS; i++) {
            connect().write(beginning);
        }
    }

    private static void assertClosed(RawClient client) {
        assertThatThrownBy(() -> {
                    client.read();
                    client.read();
                })
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(SocketTimeoutException.class);
    }

    /** The client adds the line Host. */
    private static String[] headerLines(int count) {
        return IntStream.range(1, count).mapToObj(i -> "X-" + i + ": a").toArray(String[]::new);
    }

    @Test
    void eachRequestOfAConnectionMayHaveAHundredHeaderLines() throws IOException {
        RawClient client = connect();

        assertThat(client.ask("GET /health/live", headerLines(100)).status()).isEqualTo(200);
        assertThat(client.ask("GET /health/live", headerLines(100)).status()).isEqualTo(200);
        Reply refusal = client.ask("GET /health/live", headerLines(101));
        assertThat(refusal.status()).isEqualTo(431);
        assertThat(refusal.body()).contains("at most 100 header lines");
    }

    @Test
    void tooManyHeaderLinesAreRefusedBeforeTheRequestEnds() throws IOException {
        RawClient client = connect().write("GET / HTTP/1.1\r\nHost: localhost\r\n" + "a:b\r\n".repeat(200));

        assertThat(client.read().status()).isEqualTo(431);
    }

    @Test
    void bodyWithTrailersArrives() throws IOException {
        RawClient client = connect().head("PUT /a", "Transfer-Encoding: chunked");

        client.write("3\r\nabc\r\n0\r\n" + "a:b\r\n".repeat(500) + "\r\n");

        assertThat(client.read().body()).isEqualTo("abc");
        assertThat(client.put("/a", "next").body()).isEqualTo("next");
    }

    @Test
    void queryMayHaveAHundredParameters() throws IOException {
        String hundred = IntStream.range(0, 100).mapToObj(i -> "p" + i).collect(joining("&", "GET /a?", ""));

        assertThat(connect().ask(hundred + "&p0").status()).isEqualTo(200);
        assertThat(connect().ask(hundred + "&more").body()).contains("at most 100 parameters");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "GET /health/live HTTP/1.1\r\nX-Slow: ",
                "GET /health/live HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\nhalf",
                "GET /metrics HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n",
                "PUT /secret HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\nhalf"
            })
    void oldestConnectionsWithoutATokenOrAWaitingRequestMakeRoom(String beginning) throws IOException {
        RawClient member = connect();
        member.ask("GET /a", TOKEN);
        startWaiting(1, "GET /poll");
        startWaiting(1, "DELETE /write");
        RawClient upload = connect().head("PUT /a", "Content-Length: 8", "Expect: 100-continue");
        assertThat(upload.read().status()).isEqualTo(100);

        flood(beginning);

        assertThat(probe()).isEqualTo(200);
        assertClosed(clients.get(4));
        assertThat(member.ask("GET /a", TOKEN).headers()).doesNotContainKey("Connection");
        assertThat(upload.write("uploaded").read().body()).isEqualTo("uploaded");
        answer.complete(Response.json(200, "done"));
        assertThat(clients.get(1).read().status()).isEqualTo(200);
        assertThat(clients.get(2).read().status()).isEqualTo(200);
    }

    /** At the limit, a response ends its own connection, so the oldest one may stay. */
    @Test
    void keepAliveClientsWithoutATokenLeaveRoomForProbesAndMembers() throws IOException {
        RawClient member = connect();
        member.ask("GET /a", TOKEN);

        flood("GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n");

        assertThat(probe()).isEqualTo(200);
        assertThat(member.ask("GET /a", TOKEN).status()).isEqualTo(200);
    }

    @Test
    void halfHandshakesCloseNoHttpsConnectionWithATokenOrAWaitingRequest(@TempDir Path directory) throws Exception {
        HttpsCertificateTest.issue(directory, 100);
        Path certificate = directory.resolve("api.pem");
        try (ApiSecurity keys = new ApiSecurity(certificate, directory.resolve("api.key"), null)) {
            server.close();
            serve(keys.https());
        }
        RawClient member = connectWithTls(certificate);
        member.ask("GET /a", TOKEN);
        RawClient poll = connectWithTls(certificate).head("GET /poll?wait");
        await("the poll waits", () -> waiting.get() == 1);

        flood("\u0016\u0003\u0001\u0001\u0000half");

        assertThat(connectWithTls(certificate).ask("GET /health/live").status()).isEqualTo(200);
        assertClosed(clients.get(2));
        assertThat(member.ask("GET /a", TOKEN).status()).isEqualTo(200);
        answer.complete(Response.json(200, "done"));
        assertThat(poll.read().status()).isEqualTo(200);
    }

    private RawClient connectWithTls(Path certificate) throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        try (InputStream in = Files.newInputStream(certificate)) {
            trusted.setCertificateEntry(
                    "api", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        clients.add(new RawClient(
                tls.getSocketFactory().createSocket(), null, server.address().getPort()));
        return clients.getLast();
    }

    @Test
    void idleConnectionsWithTokensLeaveRoomForProbes() throws IOException {
        for (int i = 0; i < 2 * CONNECTIONS; i++) {
            assertThat(connect().ask("GET /a", TOKEN).status()).isEqualTo(200);
        }

        assertThat(probe()).isEqualTo(200);
    }

    @Test
    void connectionsBelowTheLimitStayOpen() throws IOException {
        for (int i = 1; i < CONNECTIONS; i++) {
            connect();
        }

        for (RawClient client : clients) {
            assertThat(client.ask("GET /a").headers()).doesNotContainKey("Connection");
        }
    }

    @Test
    void slowScrapesWithoutATokenLeaveRoomForOtherRequests() throws IOException {
        startWaiting(4, "GET /metrics");

        assertThat(connect().ask("GET /metrics").status()).isEqualTo(503);
        assertThat(connect().ask("GET /metrics", TOKEN).status()).isEqualTo(200);
        assertThat(connect().put("/a", "value").status()).isEqualTo(200);
    }

    @Test
    void probesAnswerWhileEveryOtherRequestIsRefused() throws IOException {
        startWaiting(12, "DELETE /write", TOKEN);
        assertThat(connect().put("/a", "", TOKEN).body()).contains("Too many requests", "not_applied");
        clients.getLast().close();
        startWaiting(2, "GET /metrics", TOKEN);

        assertThat(connect().ask("GET /metrics", TOKEN).status()).isEqualTo(503);
        assertThat(probe()).isEqualTo(200);
    }

    @Test
    void numberOfConnectionsFollowsFromTheHeap() {
        assertThat(List.of(16L << 20, 128L << 20, 512L << 20, Long.MAX_VALUE))
                .map(heap -> Bounds.forHeap(heap).connections())
                .containsExactly(128, 512, 2_048, 2_048);
    }
}
