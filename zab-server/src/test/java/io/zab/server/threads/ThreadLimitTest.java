package io.zab.server.threads;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.OverloadedException;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.embedded.Zab;
import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.http.Response;
import io.zab.recipes.config.TextCodecs;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.QueueOptions;
import io.zab.zookeeper.ZkTestServer;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a node through a time in which its process can start no thread. */
@Tag("integration")
@Timeout(90)
class ThreadLimitTest {
    private static final Duration WAIT = Duration.ofSeconds(20);

    private static final class Echo implements TypedStateMachine<Long, Long> {
        @Override
        public Long apply(Long value, Transaction transaction) {
            if (value < 0) {
                throw ThreadShortage.error();
            }
            return value;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    private final Mount<Long, Long, Echo> echo = Mount.of(1, "echo", 1, Codec.longs(), new Echo());
    private ThreadShortage shortage;
    private Zab zab;

    @BeforeEach
    void start() {
        shortage = new ThreadShortage();
        zab = Zab.inMemory(builder -> builder.mount(echo));
    }

    @AfterEach
    void close() {
        shortage.end();
        shortage.remove();
        zab.close();
    }

    private <T> T resultAfterShortage(Future<T> future, int refusals) throws Exception {
        shortage.awaitRefusals(refusals);
        shortage.end();
        T result = future.get(WAIT.toSeconds(), SECONDS);
        assertThat(zab.health().live().ok()).as(zab.health().live().reason()).isTrue();
        return result;
    }

    @Test
    void firstCallbackWaitsForAThread() throws Exception {
        shortage.begin();
        CompletableFuture<Long> seen = new CompletableFuture<>();
        zab.config().setting("limit", TextCodecs.longs(), 7L).onChange(seen::complete);

        assertThat(resultAfterShortage(seen, 2)).isEqualTo(7);
    }

    @Test
    void callbackBehindABlockedOneWaitsForAThread() throws Exception {
        CompletableFuture<Long> first = new CompletableFuture<>();
        CompletableFuture<Long> second = new CompletableFuture<>();
        var setting = zab.config().setting("limit", TextCodecs.longs(), 7L);
        setting.onChange(value -> {
            first.complete(value);
            second.join();
        });
        first.get();
        shortage.begin();
        setting.onChange(second::complete);

        assertThat(resultAfterShortage(second, 2)).isEqualTo(7);
    }

    @Test
    void jobRunsAfterTheShortage() throws Exception {
        shortage.begin();
        CompletableFuture<Boolean> ran = new CompletableFuture<>();
        zab.job("report", Schedule.every(Duration.ofSeconds(1))).run(_ -> ran.complete(true));

        assertThat(resultAfterShortage(ran, 2)).isTrue();
    }

    @Test
    void messageUsesUpNoAttemptWhileItsHandlerHasNoThread() throws Exception {
        var queue = zab.queue("mails", Codec.strings(), QueueOptions.defaults().maxAttempts(1));
        queue.offer("welcome").get();
        shortage.begin();
        CompletableFuture<Integer> attempt = new CompletableFuture<>();
        queue.consume(1, mail -> attempt.complete(mail.attempt()));

        assertThat(resultAfterShortage(attempt, 3)).isOne();
    }

    @Test
    void closeCompletesTheStagesOfFuturesDuringTheShortage() throws Exception {
        shortage.begin();
        var hold = zab.lock("billing").acquireBlocking();
        CompletableFuture<Boolean> lost = hold.lost().thenApply(_ -> true);
        CompletableFuture<Boolean> failed = zab.lock("billing").acquire().handle((_, failure) -> failure != null);
        CountDownLatch ended = new CountDownLatch(2);
        var _ = lost.thenRun(ended::countDown);
        var _ = failed.thenRun(ended::countDown);

        zab.close();

        assertThat(ended.await(WAIT.toSeconds(), SECONDS)).isTrue();
        assertThat(failed).isCompletedWithValue(true);
    }

    /** Returns a future that a callback of the node completes after it has waited for the future of its own request. */
    private CompletableFuture<Long> waitInACallback(boolean visibly) throws Exception {
        CompletableFuture<Long> result = new CompletableFuture<>();
        Thread test = Thread.currentThread();
        CompletableFuture<Boolean> inCallback;
        do {
            inCallback = echo.propose(1L).thenApply(_ -> {
                if (Thread.currentThread().equals(test)) {
                    return false; // The proposal was complete before it got this stage.
                }
                CompletableFuture<Long> inner = echo.propose(2L).thenApply(value -> value + 1);
                if (!visibly) {
                    CompletableFuture.allOf(inner).join();
                }
                return result.complete(inner.join());
            });
        } while (inCallback.isDone() && !inCallback.get());
        return result;
    }

    @Test
    void callbackThatWaitsForItsOwnRequestResumes() throws Exception {
        shortage.begin();
        assertThat(resultAfterShortage(waitInACallback(true), 6)).isEqualTo(3);
    }

    @Test
    void callbackThatWaitsForItsOwnRequestThroughAllOfResumes() throws Exception {
        shortage.begin();
        assertThat(resultAfterShortage(waitInACallback(false), 4)).isEqualTo(3);
    }

    private CompletableFuture<String> query() {
        return echo.query(_ -> _ -> "answer");
    }

    @Test
    void queryUsesAnExistingThreadOrIsRejectedWithTheCause() throws Exception {
        shortage.begin();
        assertThat(query())
                .failsWithin(WAIT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(OverloadedException.class)
                .withMessageContaining("cannot start a thread");
        shortage.end();
        assertThat(query().get()).isEqualTo("answer");
        shortage.begin();
        assertThat(query().get()).isEqualTo("answer");
    }

    @Test
    void comparisonIsRejectedWithTheCause() {
        shortage.begin();
        assertThat(zab.node().admin().compareReplicas(WAIT))
                .failsWithin(WAIT)
                .withThrowableThat()
                .withMessageContaining("cannot start a thread");
    }

    @Test
    void nodeThatItsStateMachineStopsForAMissingThreadDoesNotBlameTheHeap() {
        assertThat(echo.propose(-1L)).failsWithin(WAIT);
        zab.node().close();

        assertThat(zab.node().status().failure())
                .hasMessageContaining("limit on threads")
                .hasMessageNotContainingAny("heap", "Xmx");
    }

    private static Socket send(int port, String request) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) WAIT.toMillis());
        socket.getOutputStream().write(request.getBytes(UTF_8));
        return socket;
    }

    private static String reply(Socket socket) throws IOException {
        try (socket) {
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void zookeeperServerAnswersTheWordThatMeasuresItsDirectories(@TempDir Path directory) throws Exception {
        try (ZkTestServer server = new ZkTestServer(builder ->
                builder.fourLetterWords(List.of("dirs")).reportedSettings(Map.of("dataDir", directory.toString())))) {
            shortage.begin();
            assertThat(reply(send(server.getPort(), "dirs"))).contains("datadir_size");
        }
    }

    @Test
    void httpServerAnswersWithTheThreadsThatItHas() throws Exception {
        try (HttpServer server = HttpServer.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            server.serve((_, threads) -> CompletableFuture.supplyAsync(() -> Response.json(200, Map.of()), threads));
            shortage.begin();
            List<Socket> sockets = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                sockets.add(send(
                        server.address().getPort(),
                        "GET /work HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"));
            }
            for (Socket socket : sockets) {
                assertThat(reply(socket)).startsWith("HTTP/1.1 200");
            }
        }
    }
}
