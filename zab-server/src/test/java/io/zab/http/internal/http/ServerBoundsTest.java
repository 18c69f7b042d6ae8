package io.zab.http.internal.http;

import static io.zab.http.internal.http.RawClient.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.http.internal.http.RawClient.Reply;
import io.zab.server.kv.Condition;
import io.zab.server.kv.FakeNode;
import io.zab.server.kv.KvCommand;
import io.zab.server.kv.KvStore;
import io.zab.server.kv.StoreRoutes;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the server's bounds with small budgets. After each test, nothing may remain reserved or open. */
@Tag("integration")
class ServerBoundsTest {
    private static final int MIB = 1 << 20;
    private static final String LARGE = "x".repeat(MIB);
    private static final Duration NEVER = Duration.ofHours(1);
    private static final Duration SOON = Duration.ofMillis(300);

    private final KvStore store = new KvStore();
    private final FakeNode node = new FakeNode(store);
    private final List<RawClient> clients = new ArrayList<>();
    private HttpServer server;

    private void serve(int connections, Duration upload, Duration stall) throws IOException {
        server = HttpServer.at(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                new Bounds(connections, 2 * MIB, upload, stall));
        server.serve(
                StoreRoutes.of(node, store),
                (request, _) -> new Gate.Decision(
                        null,
                        request.header("Authorization") == null ? null : new Gate.Token("member", true, true, false)));
        node.propose(new KvCommand.Put("large", new byte[MIB], new Condition.Always()).encode())
                .join();
    }

    private RawClient connect() throws IOException {
        RawClient client = new RawClient(server.address().getPort());
        clients.add(client);
        return client;
    }

    @AfterEach
    void nothingRemainsAfterTheClientsLeave() throws IOException {
        if (server == null) {
            return;
        }
        try {
            for (RawClient client : clients) {
                client.close();
            }
            await("requests end", () -> server.inFlight() == 0);
            await("memory is released", () -> server.bytesInFlight() == 0);
            await("connections close", () -> server.connections() == 0);
        } finally {
            server.close();
        }
    }

    @Test
    void clientsThatHangUpReleaseTheirConnectionsAndMemory() throws IOException {
        serve(100, NEVER, NEVER);
        for (int i = 0; i < 10; i++) {
            connect().head("GET /kv/large").hangUp();
            connect().head("GET /entries").hangUp();
            connect()
                    .head("PUT /kv/a", "Content-Length: " + MIB)
                    .write("x".repeat(20_000))
                    .hangUp();
        }

        assertThat(connect().ask("GET /kv/large?timeout=60000").body()).hasSize(MIB);
        assertThat(store.state().get("a")).isNull();
    }

    @Test
    void readWaitsForMemoryWhileSmallResponsesPass() throws IOException {
        serve(100, NEVER, NEVER);
        connect().put("/kv/medium", "x".repeat(50_000));
        RawClient stalled = stallReaders();
        RawClient waiting = connect().head("GET /kv/large?timeout=60000");

        RawClient other = connect();
        assertThat(other.ask("GET /kv/large?timeout=50").status()).isEqualTo(503);
        assertThat(other.ask("HEAD /kv/large").status()).isEqualTo(200);
        assertThat(other.ask("GET /kv/medium").status()).isEqualTo(200);
        assertThat(other.put("/kv/b", LARGE).status()).isEqualTo(200);

        stalled.hangUp();
        assertThat(waiting.read().body()).hasSize(MIB);
    }

    @Test
    void stalledReaderLosesItsMemoryToAWaitingOne() throws IOException {
        serve(100, NEVER, SOON);
        stallReaders();

        assertThat(connect().ask("GET /kv/large?timeout=60000").body()).hasSize(MIB);
    }

    /** Fills the budget for large responses, and returns one of the clients that hold it. */
    private RawClient stallReaders() throws IOException {
        connect().head("GET /kv/large").readHead();
        RawClient second = connect().head("GET /kv/large");
        second.readHead();
        await("the budget is full", () -> server.bytesInFlight() == 2 * MIB);
        return second;
    }

    @Test
    void writeThatGetsNoMemoryIsNotAppliedWhileSmallWritesPass() throws IOException {
        serve(100, NEVER, NEVER);
        stallUploads();

        Reply reply = connect().put("/kv/b?timeout=50", LARGE);

        assertThat(reply.status()).isEqualTo(503);
        assertThat(reply.body()).contains("not_applied");
        assertThat(store.state().get("b")).isNull();
        assertThat(connect().put("/kv/c", "small").status()).isEqualTo(200);
    }

    @Test
    void stalledUploadLosesItsMemoryToAWaitingOne() throws IOException {
        serve(100, NEVER, SOON);
        stallUploads();

        assertThat(connect().put("/kv/b?timeout=60000", "x".repeat(30_000)).status())
                .isEqualTo(200);
    }

    @Test
    void waitForMemoryShortensTheTimeout() {
        Request request = new Request("PUT", "/kv/a", Map.of("timeout", "500"), null, null, new byte[0]);

        assertThat(request.with(new byte[0], Duration.ofMillis(200)).timeout()).isEqualTo(Duration.ofMillis(300));
        assertThat(request.with(new byte[0], Duration.ofMillis(900)).timeout()).isEqualTo(Duration.ofMillis(1));
    }

    private void stallUploads() throws IOException {
        for (int i = 0; i < 2; i++) {
            connect().head("PUT /kv/a", "Content-Length: " + MIB).write("x".repeat(20_000));
        }
        await("the budget is full", () -> server.bytesInFlight() == 2 * MIB);
    }

    @Test
    void unfinishedUploadIsAborted() throws IOException {
        serve(100, SOON, NEVER);
        RawClient client = connect().head("PUT /kv/a", "Content-Length: 9").write("half");

        assertThatThrownBy(client::read).isInstanceOf(IOException.class).isNotInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void oversizedBodyGets413InsteadOf100Continue() throws IOException {
        serve(100, NEVER, NEVER);

        Reply reply = connect().ask("PUT /kv/a", "Content-Length: " + (MIB + 1), "Expect: 100-continue");

        assertThat(reply.status()).isEqualTo(413);
        assertThat(reply.headers()).containsEntry("Connection", "close");
    }

    @Test
    void clientThatSendsAnOversizedBodyBeforeReadingSeesThe413() throws IOException {
        serve(100, NEVER, NEVER);

        assertThat(connect().put("/kv/a", LARGE + LARGE).body()).contains("at most 1048576 bytes", "not_applied");
    }

    @Test
    void endlessChunkedBodyGets413AndIsCutOff() throws IOException {
        serve(100, NEVER, NEVER);
        String chunk = Integer.toHexString(MIB) + "\r\n" + LARGE + "\r\n";
        RawClient client = connect().head("PUT /kv/a", "Transfer-Encoding: chunked");

        assertThat(client.write(chunk).write("1\r\nx\r\n").read().status()).isEqualTo(413);
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 100; i++) {
                        client.write(chunk);
                    }
                })
                .isInstanceOf(SocketException.class);
    }

    @Test
    void storesAChunkedBodyAfter100Continue() throws IOException {
        serve(100, NEVER, NEVER);
        RawClient client = connect().head("PUT /kv/a", "Transfer-Encoding: chunked", "Expect: 100-continue");
        String value = "0123456789".repeat(10_000);

        assertThat(client.read().status()).isEqualTo(100);
        client.write("3\r\nabc\r\n" + Integer.toHexString(value.length()) + "\r\n" + value + "\r\n0\r\n\r\n");
        assertThat(client.read().status()).isEqualTo(200);
        assertThat(client.ask("GET /kv/a").body()).isEqualTo("abc" + value);
    }

    @Test
    void idleConnectionsMakeWayForNewOnesAtTheLimit() throws IOException {
        serve(4, NEVER, SOON);

        assertThat(statusBehindIdleClients()).isEqualTo(200);
        assertThatThrownBy(clients.get(0)::read).isInstanceOf(EOFException.class);
    }

    @Test
    void idleSocketsDoNotEvictAnAuthenticatedClient() throws IOException {
        serve(4, NEVER, SOON);
        RawClient member = connect();
        RawClient stranger = connect();
        member.head("GET /status", "Authorization: Bearer accepted").read();
        stranger.head("GET /health/live").read();

        assertThat(statusBehindIdleClients()).isEqualTo(200);

        assertThat(member.head("GET /status", "Authorization: Bearer accepted")
                        .read()
                        .status())
                .isEqualTo(200);
        assertThatThrownBy(stranger::read).isInstanceOf(EOFException.class);
    }

    /** With four connections and the normal idle timeout, this would take longer than the client's deadline. */
    private int statusBehindIdleClients() throws IOException {
        for (int i = 0; i < 16; i++) {
            connect();
        }
        return connect().ask("GET /status").status();
    }

    @Test
    void waitingRequestsLeaveConnectionsForMonitoring() throws IOException {
        serve(8, NEVER, NEVER);
        CompletableFuture<Void> quorum = node.withholdResults();
        for (int i = 0; i < 6; i++) {
            connect().head("DELETE /kv/a");
        }
        await("the writes are proposed", () -> node.proposals() == 7);
        RawClient late = connect();

        assertThat(late.ask("DELETE /kv/a").body()).contains("Too many requests", "not_applied");
        assertThat(late.ask("GET /status").status()).isEqualTo(200);
        assertThat(late.ask("GET /health/live").status()).isEqualTo(200);
        quorum.complete(null);
        assertThat(clients.get(0).read().status()).isEqualTo(200);
    }

    @Test
    void requestThatWaitsForTheClusterOutlivesTheIdleTimeout() throws IOException {
        serve(4, NEVER, SOON);
        CompletableFuture<Void> quorum = node.withholdResults();
        RawClient waiting = connect().head("DELETE /kv/a");
        await("the write is proposed", () -> node.proposals() == 2);

        assertThat(statusBehindIdleClients()).isEqualTo(200);
        quorum.complete(null);
        assertThat(waiting.read().status()).isEqualTo(200);
    }
}
