package io.zab.http.internal.port;

import static io.zab.http.internal.port.Application.OPERATOR;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.NodeListener;
import io.zab.StartException;
import io.zab.http.internal.http.RawClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An application's port opens and closes with its node, and leaves nothing behind. */
class ApplicationLifeTest {
    private Application app;

    @BeforeEach
    void configure(@TempDir Path directory) {
        app = new Application(directory);
    }

    @AfterEach
    void close() {
        app.close();
    }

    private static List<String> portThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("zab-http"))
                .toList();
    }

    static void assertPortHasEnded(int port) throws IOException {
        assertThat(portThreads()).isEmpty();
        new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
    }

    private static List<Thread> threadsSince(Set<Thread> before) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread))
                .toList();
    }

    @Test
    void closeLeavesNoThreadOfAnyNameAndFreesTheAddress() throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        app.withTokens().start();
        try (RawClient idle = new RawClient(app.port)) {
            assertThat(idle.ask("GET /metrics").status()).isEqualTo(200);
            assertThat(idle.ask("GET /live/state", OPERATOR).status()).isEqualTo(200);

            app.zab.close();

            assertPortHasEnded(app.port);
        }
        RawClient.await("the node's threads end", () -> threadsSince(before).isEmpty());
    }

    @Test
    @Tag("integration")
    void idlePortHasAtMostSixThreadsOfItsOwnAndAllAreDaemons() throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        app.withTokens().start();
        for (int i = 0; i < 20; i++) {
            app.ask("GET /metrics");
        }

        assertThat(threadsSince(before))
                .filteredOn(thread -> thread.getName().startsWith("zab-http"))
                .isNotEmpty()
                .allMatch(Thread::isDaemon);
        RawClient.await("the spare threads end", () -> portThreads().size() <= 6);
    }

    @Test
    @Tag("integration")
    void closeOnAnInterruptedThreadEndsThePortAndKeepsTheInterrupt() throws Exception {
        app.withTokens().start();

        Thread.currentThread().interrupt();
        app.zab.close();

        assertThat(Thread.interrupted()).isTrue();
        assertPortHasEnded(app.port);
    }

    @Test
    @Tag("integration")
    void closeFromACallbackOfTheNodeEndsThePort() throws Exception {
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        app.withTokens()
                .start(builder -> builder.listener(new NodeListener() {
                    @Override
                    public void onFatalError(Throwable cause) {
                        app.zab.close();
                        closed.complete(true);
                    }
                }));

        app.crash();

        closed.get(60, SECONDS);
        assertPortHasEnded(app.port);
    }

    @Test
    @Tag("integration")
    void closeEndsARequestThatWaitsForAQuorum() throws Exception {
        app.withVoters(3).withTokens().start();
        try (var _ = new RawClient(app.port).head("GET /config/keys/a?timeout=3000000", OPERATOR)) {
            app.zab.close();

            assertPortHasEnded(app.port);
        }
    }

    @Test
    @Tag("integration")
    void startThatFailsInTheDataDirectoryEndsThePort() throws Exception {
        Files.writeString(app.directory.resolve("data"), "not a directory");

        assertThatThrownBy(app.withTokens()::start).hasMessageContaining("zab.data-dir");
        assertPortHasEnded(app.port);
    }

    @Test
    @Tag("integration")
    void startThatTimesOutEndsThePort() throws Exception {
        app.withVoters(3).withTokens().set("zab.startup-timeout", "100ms");

        assertThatThrownBy(app::start).hasMessageContaining("zab.startup-timeout");
        assertPortHasEnded(app.port);
    }

    @Test
    void addressInUseFailsTheStartBeforeItTouchesTheData() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            app.withTokens().set("zab.http.address", taken.getLocalPort());

            assertThatThrownBy(app::start)
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining(":" + taken.getLocalPort())
                    .hasMessageEndingWith("Choose another address with zab.http.address");
        }
        assertThat(portThreads()).isEmpty();
        assertThat(app.directory.resolve("data")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            zab.http.address                | localhost              | zab.http.address: "localhost" has no port
            zab.http.address                | https://127.0.0.1:9090 | add zab.http.cert and zab.http.key
            zab.http.cert                   | api.pem                | zab.http.key is missing
            zab.http.tokens                 | missing                | the file of zab.http.tokens does not exist
            zab.http.allow-plaintext-tokens | true                   | zab.http.allow-plaintext-tokens needs zab.http.tokens
            zab.http.allow-anonymous        | perhaps                | zab.http.allow-anonymous is "perhaps"
            zab.metrics.recipe-names        | (other)                | zab.metrics.recipe-names is invalid
            """)
    void invalidSettingIsNamedAsAProperty(String key, String value, String message) {
        assertThatThrownBy(app.set(key, value)::start)
                .isInstanceOf(StartException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("--");
        assertThat(portThreads()).isEmpty();
    }
}
