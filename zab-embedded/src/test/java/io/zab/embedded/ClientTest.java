package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.StartException;
import io.zab.recipes.Hold;
import io.zab.recipes.job.Schedule;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("integration")
@Timeout(120)
class ClientTest {
    private final TestServer server = TestServer.start();
    private final Properties settings = server.clientProperties("billing");

    @BeforeEach
    void surviveStalls() {
        settings.setProperty("zab.recipes.lease", "10m");
        settings.setProperty("zab.propose-timeout", "1m");
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void holdAndWritesSurviveBrokenConnectionsAndCloseFreesTheHold() throws Exception {
        CompletableFuture<Hold> next;
        try (Zab zab = Zab.start(settings)) {
            Hold hold = zab.lock("ledger").acquireBlocking();
            next = server.coordination().lock("billing:ledger").acquire();
            List<CompletableFuture<?>> writes = new ArrayList<>();
            for (int i = 1; i <= 150; i++) {
                writes.add(zab.queue("orders", Codec.strings()).offer("order"));
                if (i % 50 == 0) {
                    server.closePort();
                    server.openPort();
                    writes.forEach(CompletableFuture::join);
                }
            }

            assertThat(zab.queue("orders", Codec.strings()).stats().get().ready())
                    .isEqualTo(150);
            assertThat(hold.isValid()).isTrue();
            assertThat(next).isNotDone();
        }
        assertThat(next.get().isValid()).isTrue();
    }

    @Test
    void clientHasHealthButNoNodeAndLeavesNoThread() throws Exception {
        Zab zab = Zab.start(settings);
        try (zab) {
            assertThat(zab.health().ready().ok()).isTrue();
            assertThat(zab.transport()).isEmpty();
            assertThatThrownBy(zab::node).hasMessageContaining("health()");
            assertThatThrownBy(zab.coordination()::mount).isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() ->
                            zab.inNamespace("mail").config().get("password").get())
                    .hasMessageContaining("outside the namespaces");
            assertThatThrownBy(() -> Zab.start(settings, _ -> {})).hasMessageContaining("no builder");
        }
        assertThat(zab.health().live().ok()).isFalse();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("zab-client")) {
                thread.join();
            }
        }
    }

    @Test
    void wrongTokenIsReportedUntilItsFileIsCorrected(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("token"), "0123456789abcdef");
        Object token = settings.remove("zab.token");
        settings.setProperty("zab.token-file", file.toString());
        settings.remove("zab.startup-timeout");
        try (Zab zab = Zab.start(settings)) {
            while (!zab.health().ready().reason().contains("token")) {
                assertThat(Thread.interrupted()).as("%s", zab.health()).isFalse();
                LockSupport.parkNanos(10_000_000);
            }
            assertThat(zab.health().live().ok()).isTrue();

            Files.writeString(file, "\uFEFF" + token + "\r\n");

            assertThat(zab.lock("ledger").acquireBlocking().isValid()).isTrue();
        }
    }

    @Test
    void readinessNamesNoServerWhileTheClientReconnects() {
        try (Zab zab = Zab.start(settings)) {
            server.closePort();
            while (zab.health().ready().reason().endsWith(settings.getProperty("zab.servers"))) {
                assertThat(Thread.interrupted()).isFalse();
                LockSupport.parkNanos(10_000_000);
            }
            assertThat(zab.health().ready().reason()).doesNotContain("uses the server");
            server.openPort();
        }
    }

    @ParameterizedTest
    @CsvSource({"job", "consumer"})
    void clientIsNotReadyWhileItsBackgroundWorkIsRefused(String kind) throws Exception {
        settings.remove("zab.namespace");
        try (Zab zab = Zab.start(settings)) {
            assertThat(zab.startupCheck().ok()).isTrue();
            AutoCloseable work = kind.equals("job")
                    ? zab.job("import", Schedule.every(Duration.ofDays(1))).run(_ -> {})
                    : zab.queue("orders", Codec.strings()).consume(1, _ -> {});
            while (zab.startupCheck().ok()) {
                assertThat(Thread.interrupted()).isFalse();
                LockSupport.parkNanos(10_000_000);
            }
            assertThat(zab.startupCheck().reason()).contains(kind, "Set zab.namespace");
            assertThat(zab.health().ready().ok()).isFalse();

            work.close();
            assertThat(zab.startupCheck().ok()).isTrue();
        }
    }

    @Test
    void serverListIsReadAsPeopleTypeIt() {
        String address = settings.getProperty("zab.servers");
        for (String form : List.of("[\"@\", \"@\"]", "@, @,", "'@';@ # production", "@\r\n@")) {
            settings.setProperty("zab.servers", form.replace("@", address));
            try (Zab zab = Zab.start(settings)) {
                assertThat(zab.health().ready().reason()).contains(address);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            zab.servers         | ''                  | zab.servers is missing
            zab.servers         | 1=127.0.0.1:7400    | without an id
            zab.servers         | secret@127.0.0.1    | host:port
            zab.token           | ''                  | zab.token is missing
            zab.token           | secret              | does not start with a token
            ZAB_TOKEN           | secret              | zab.token is set twice
            zab.token-file      | token               | both set
            zab.observer        | true                | zab.observer configures a node
            zab.standalone      | true                | zab.standalone configures a node
            zab.recipes.lease   | 1s                  | 2s to 1h
            """)
    void badSettingIsNamedWithoutShowingAToken(String key, String value, String message) {
        settings.setProperty(key, value);

        assertThatThrownBy(() -> Zab.start(settings))
                .isInstanceOf(StartException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("secret");
    }
}
