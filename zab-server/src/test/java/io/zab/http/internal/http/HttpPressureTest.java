package io.zab.http.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.zab.server.ChildJvm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the example's {@code node} in a small heap, against clients that are many, slow or gone. */
@Tag("long")
class HttpPressureTest {
    private static final String LARGE = "x".repeat(1 << 20);
    private static final String PATIENT = "?timeout=50000";

    @TempDir
    Path directory;

    private final List<RawClient> clients = Collections.synchronizedList(new ArrayList<>());
    private ChildJvm node;
    private int port;

    private void start(String heap) throws IOException {
        int peerPort;
        try (ServerSocket http = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = http.getLocalPort();
            peerPort = peer.getLocalPort();
        }
        List<String> arguments = new ArrayList<>(List.of("node", "--id=1", "--until-stdin-closes", "--http=" + port));
        arguments.addAll(List.of("--peers=1=127.0.0.1:" + peerPort, "--data=" + directory.resolve("data")));
        node = new ChildJvm(
                // G1 needs more memory for large arrays than the other collectors.
                List.of("-Xmx" + heap, "-XX:-UseSerialGC", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError"),
                System.getProperty("java.class.path"),
                "io.zab.server.Main",
                arguments,
                directory.resolve("node.log"),
                false);
        RawClient.await("the node accepts writes", () -> {
            try (RawClient client = new RawClient(port)) {
                return client.put("/kv/started", "").status() == 200;
            } catch (IOException _) {
                return false;
            }
        });
    }

    private RawClient connect() throws IOException {
        RawClient client = new RawClient(port);
        clients.add(client);
        return client;
    }

    @AfterEach
    void nodeIsStillRunningAndStopsCleanly() throws Exception {
        try {
            for (RawClient client : clients) {
                client.close();
            }
            node.stop();
            assertThat(node.logTail()).doesNotContain("jetty", "zab-http");
        } finally {
            node.kill();
        }
    }

    @Test
    void survivesThousandsOfClientsThatHangUp() throws IOException {
        start("128m");
        connect().put("/kv/a" + PATIENT, "x".repeat(20_000));

        for (int batch = 0; batch < 250; batch++) {
            for (int i = 0; i < 32; i++) {
                new RawClient(port).head("GET /kv/a").close();
            }
            // This keeps the clients from outrunning the listen backlog.
            try (RawClient client = new RawClient(port)) {
                assertThat(client.ask("GET /kv/a" + PATIENT).body()).hasSize(20_000);
            }
        }
    }

    @Test
    void stalledReadersDoNotBlockMonitoringOrOtherClients() throws IOException {
        start("256m");
        RawClient client = connect();
        for (int i = 0; i < 8; i++) {
            client.put("/kv/" + i + PATIENT, LARGE);
        }
        for (int i = 0; i < 32; i++) {
            // The responses to one connection exceed what the kernel buffers.
            RawClient stalled = connect();
            for (int key = 0; key < 8; key++) {
                stalled.head("GET /kv/" + key + "?local=true");
            }
        }

        for (int i = 0; i < 50; i++) {
            assertThat(client.ask("GET /status").status()).isEqualTo(200);
            assertThat(client.put("/kv/small" + PATIENT, "one").status()).isEqualTo(200);
        }
        assertThat(client.ask("GET /health/ready").status()).isEqualTo(200);
        assertThat(client.ask("GET /metrics").body()).contains("zab_http_reserved_bytes", "zab_tls_");
    }

    @Test
    void servesManyClientsWithLargeValuesInASmallHeap() throws Exception {
        start("256m");
        List<Callable<Void>> workloads = new ArrayList<>();
        for (int i = 0; i < 96; i++) {
            String target = "/kv/" + i % 8 + PATIENT;
            workloads.add(() -> {
                for (int round = 0; round < 3; round++) {
                    untilServed(client -> client.put(target, LARGE));
                    assertThat(untilServed(client -> client.ask("GET " + target))
                                    .length())
                            .isEqualTo(LARGE.length());
                }
                return null;
            });
        }

        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Void> workload : threads.invokeAll(workloads, 5, TimeUnit.MINUTES)) {
                workload.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private interface Request {
        RawClient.Reply send(RawClient client) throws IOException;
    }

    /** Retries, because on a starved machine the node may reject a request or take its client for stalled. */
    private String untilServed(Request request) throws IOException {
        String failure = "";
        for (int attempt = 0; attempt < 20 && node.process().isAlive(); attempt++) {
            try (RawClient client = new RawClient(port)) {
                RawClient.Reply reply = request.send(client);
                if (reply.status() == 200) {
                    return reply.body();
                }
                failure = reply.body();
            } catch (IOException e) {
                failure = e.toString();
            }
        }
        throw new IOException(failure + "; log:\n" + node.logTail());
    }

    @Test
    void keepsHundredsOfIdleConnectionsOpen() throws IOException {
        start("128m");
        for (int i = 0; i < 500; i++) {
            assertThat(connect().ask("GET /kv/started?local=true").status()).isEqualTo(200);
        }

        for (RawClient client : clients) {
            assertThat(client.ask("GET /kv/started?local=true").status()).isEqualTo(200);
        }
    }

    static Stream<Named<String>> unfinishedRequests() {
        String head = " HTTP/1.1\r\nHost: localhost\r\n";
        String parameters =
                IntStream.range(0, 4_000).mapToObj(i -> Integer.toString(i, 36)).collect(Collectors.joining("&"));
        return Stream.of(
                named("short lines", "GET /" + head + "a:b\r\n".repeat(3_200)),
                named("a long line", "GET /" + head + "a:" + "b".repeat(16_000)),
                named("a path of percent signs", "GET /\u00c4\u0080" + "%".repeat(16_000) + head),
                named("parameters", "GET /kv/a?" + parameters + head + "Content-Length: 9\r\n\r\n"),
                named(
                        "trailers",
                        "PUT /kv/a" + head + "Transfer-Encoding: chunked\r\n\r\n0\r\n" + "a:b\r\n".repeat(3_200)));
    }

    @ParameterizedTest
    @MethodSource("unfinishedRequests")
    void probesAnswerBesideMoreUnfinishedRequestsThanConnections(String request) throws IOException {
        start("128m");

        for (int i = 0; i < 800; i++) {
            try {
                connect().write(request);
            } catch (SocketException _) {
                // The port has already refused it.
            }
        }

        assertThat(connect().ask("GET /health/live").status()).isEqualTo(200);
    }

    @Test
    void answers413BeforeAnOversizedBodyArrives() throws IOException {
        start("128m");
        RawClient client = connect().head("PUT /kv/a", "Content-Length: 10000000000");

        assertThat(client.write(LARGE).write("x").read().status()).isEqualTo(413);
    }
}
