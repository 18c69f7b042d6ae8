package io.zab.server.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.http.Keys;
import io.zab.server.client.NodeClient.Answer;
import io.zab.server.client.NodeClient.NotConnectedException;
import io.zab.server.kv.FakeNode;
import io.zab.server.kv.KvStore;
import io.zab.server.kv.StoreRoutes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how the client uses its connections, against a socket that the test controls. */
@Timeout(120)
@Tag("integration")
class NodeClientTest {
    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final byte[] NO_BODY = {};

    private final NodeClient client = new NodeClient();
    private ServerSocket listener;
    private URI url;

    @BeforeEach
    void listen() throws IOException {
        listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        listener.setSoTimeout((int) DEADLINE.toMillis());
        url = URI.create("http://127.0.0.1:" + listener.getLocalPort());
    }

    @AfterEach
    void close() throws IOException {
        listener.close();
    }

    @Test
    void writeWhoseConnectionBreaksIsNeitherRepeatedNorReportedAsUnsent() throws Exception {
        FutureTask<Answer> lost = start(() -> client.delete(url, "first", DEADLINE));
        try (Socket socket = listener.accept()) {
            assertThat(readRequest(socket)).startsWith("DELETE /kv/first");
        }
        assertThatThrownBy(lost::get)
                .cause()
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(NotConnectedException.class);

        FutureTask<Answer> next = start(() -> client.delete(url, "second", DEADLINE));
        try (Socket socket = listener.accept()) {
            assertThat(readRequest(socket)).startsWith("DELETE /kv/second");
            respond(socket, "200 OK\r\nContent-Length: 0\r\n\r\n");
            assertThat(next.get().status()).isEqualTo(200);
        }
    }

    @Test
    void refusedConnectionIsReportedAsUnsent() throws IOException {
        listener.close();

        assertThatThrownBy(() -> client.delete(url, "a", DEADLINE))
                .isInstanceOf(NotConnectedException.class)
                .hasMessage(url + " cannot be reached: connection refused");
    }

    /** Several of Jetty's threads race to report the failure, each with another exception. */
    @Test
    @Tag("long")
    void everyHttpsWriteToAPlainNodeNamesTheMistake() throws Exception {
        KvStore store = new KvStore();
        try (HttpServer server = HttpServer.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            server.serve(StoreRoutes.of(new FakeNode(store), store));
            URI node = URI.create("https://127.0.0.1:" + server.address().getPort());

            IntStream.range(0, 4000)
                    .parallel()
                    .forEach(_ -> assertThatThrownBy(() -> client.put(node, "a", new byte[1], DEADLINE))
                            .isInstanceOf(NotConnectedException.class)
                            .hasMessageMatching(".*(does not serve HTTPS|connect timeout).*"));
        }
    }

    @Test
    void writeWhoseHandshakeTimesOutIsReportedAsUnsent() {
        URI silent = URI.create("https://" + url.getAuthority());

        assertThatThrownBy(() -> client.delete(silent, "a", Duration.ofMillis(1)))
                .isInstanceOf(NotConnectedException.class);
    }

    @Test
    void truncatedBodyIsAFailure() throws Exception {
        FutureTask<Answer> read = start(() -> client.get(url, "/entries", DEADLINE));
        try (Socket socket = listener.accept()) {
            readRequest(socket);
            respond(socket, "200 OK\r\nContent-Length: 10\r\n\r\nhalf");
        }

        assertThatThrownBy(read::get).hasCauseInstanceOf(IOException.class);
    }

    @Test
    void interruptClosesTheConnection() throws Exception {
        FutureTask<Answer> read = start(() -> client.get(url, "/status", DEADLINE.multipliedBy(10)));
        try (Socket socket = listener.accept()) {
            readRequest(socket);
            read.cancel(true);

            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    @Tag("long")
    void silentNodeTimesOutWithAnUnknownOutcome() {
        assertThatThrownBy(() -> client.delete(url, "a", Duration.ofSeconds(3)))
                .isNotInstanceOf(NotConnectedException.class)
                .hasMessage("request timed out");
    }

    /** Otherwise the node would close it, and a write sent at that moment would have an unknown outcome. */
    @Test
    @Tag("long")
    void clientClosesAnIdleConnectionBeforeANodeWould() throws Exception {
        FutureTask<Answer> write = start(() -> client.delete(url, "a", DEADLINE));
        try (Socket socket = listener.accept()) {
            readRequest(socket);
            respond(socket, "200 OK\r\nContent-Length: 0\r\n\r\n");
            assertThat(write.get().status()).isEqualTo(200);

            socket.setSoTimeout((int) HttpServer.IDLE_MILLIS);
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void keysThatLookLikePathsOrEscapesArriveUnchanged() throws Exception {
        KvStore store = new KvStore();
        try (HttpServer server = HttpServer.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            server.serve(StoreRoutes.of(new FakeNode(store), store));
            URI node = URI.create("http://127.0.0.1:" + server.address().getPort());
            String[] keys = {".", "..", "../../..", "a//b", "a\0b", "%", "%2e", "a;b", "a+b c", "a\\b", "?#", "\u00e9"};
            for (String key : keys) {
                assertThat(client.put(node, key, key.getBytes(UTF_8), DEADLINE).status())
                        .isEqualTo(200);
            }
            for (String key : keys) {
                assertThat(client.get(node, "/kv/" + Keys.encode(key), DEADLINE).text())
                        .isEqualTo(key);
            }
            assertThat(client.send(node, "PUT", "/kv/empty", NO_BODY, DEADLINE).status())
                    .isEqualTo(200);
            assertThat(client.put(node, "large", new byte[4 << 20], DEADLINE).status())
                    .isEqualTo(413);
        }
    }

    private static FutureTask<Answer> start(Callable<Answer> request) {
        FutureTask<Answer> task = new FutureTask<>(request);
        new Thread(task).start();
        return task;
    }

    /** Reads a request without a body, and returns its first line. */
    private static String readRequest(Socket socket) throws IOException {
        socket.setSoTimeout((int) DEADLINE.toMillis());
        BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        return in.lines().takeWhile(line -> !line.isEmpty()).toList().get(0);
    }

    private static void respond(Socket socket, String response) throws IOException {
        socket.getOutputStream().write(("HTTP/1.1 " + response).getBytes(UTF_8));
    }
}
