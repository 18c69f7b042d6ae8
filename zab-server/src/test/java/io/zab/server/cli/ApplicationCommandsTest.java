package io.zab.server.cli;

import static io.zab.server.program.ExitStatus.DONE;
import static io.zab.server.program.ExitStatus.FAILED;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Replicated;
import io.zab.embedded.TestServer;
import io.zab.embedded.Zab;
import io.zab.testkit.transport.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands against the port of an application. */
@Tag("integration")
class ApplicationCommandsTest {
    record Shop(Map<String, Long> stock, Map<String, Long> prices, Map<String, Long> unused) {}

    private final int port = FreePorts.ports(1).get(0);

    @TempDir
    Path directory;

    private Path tokens;

    @BeforeEach
    void writeTokens() throws Exception {
        tokens = Files.writeString(directory.resolve("tokens"), "operator-0123456789 read,write,admin");
    }

    private Zab start(Map<?, ?> own) {
        return Zab.start(withPort(own));
    }

    private Properties withPort(Map<?, ?> own) {
        Properties settings = new Properties();
        settings.putAll(own);
        settings.putAll(Map.of("zab.http.address", port, "zab.http.tokens", tokens));
        return settings;
    }

    private Zab startNode() {
        return start(Map.of("zab.standalone", true, "zab.data-dir", directory.resolve("data")));
    }

    private CommandRun run(int status, Object... command) throws Exception {
        return CommandRun.expect(
                status,
                Stream.concat(
                                Stream.of(command),
                                Stream.of("--server", port, "--token-file", tokens, "--timeout", 50_000))
                        .toArray());
    }

    @Test
    void operatesAStandaloneNode() throws Exception {
        try (var _ = startNode()) {
            Path backup = directory.resolve("backup");

            assertThat(run(DONE, "status").out()).contains("ready      yes");
            run(DONE, "config", "put", "limit", "5");
            assertThat(run(DONE, "config", "get", "limit").out()).contains("5");
            run(DONE, "backup", "--out", backup);
            CommandRun.expect(DONE, "check-backup", "--from", backup);
        }
    }

    @Test
    void usageAndBudgetShowTheRecords() throws Exception {
        Replicated<Shop> shop = Replicated.of(1, "shop", Shop.class);
        Properties settings = withPort(Map.of("zab.standalone", true, "zab.data-dir", directory.resolve("data")));
        try (var _ = Zab.start(settings, node -> node.mount(shop.mount()))) {
            shop.execute(all -> {
                        all.stock().putAll(Map.of("pens", 1L, "inks", 2L));
                        all.prices().put("pens", 3L);
                    })
                    .get();

            assertThat(run(DONE, "usage").out())
                    .matches("\\d+ bytes\t2\trecord\tshop.stock\\R\\d+ bytes\t1\trecord\tshop.prices\\R");
            assertThat(run(DONE, "usage", "shop.p").out())
                    .contains("shop.prices")
                    .doesNotContain("shop.stock");
            assertThat(run(DONE, "budget").out()).containsPattern("records 0.0 MiB of [\\d.]+ MiB, outside the budget");
        }
    }

    @Test
    void settingThatJavaCodeWroteIsPrintedWithoutItsLengthPrefix() throws Exception {
        try (Zab zab = startNode()) {
            zab.config().put("motto", Codec.strings().encode("hello")).get();

            assertThat(run(DONE, "config", "get", "motto").out()).isEqualTo("hello\n");
            assertThat(run(DONE, "config", "list").out()).endsWith("\thello\n");
            assertThat(run(DONE, "config", "history", "motto").out()).endsWith("\thello\n");
            assertThat(run(DONE, "config", "get", "motto", "--raw").out()).isEqualTo("\0\0\0\5hello");
        }
    }

    @Test
    void commandsOfTheStoreSayWhyTheyDoNotApply() throws Exception {
        try (var _ = startNode()) {
            for (String command : List.of("put a 1", "get a", "delete a")) {
                assertThat(run(FAILED, (Object[]) command.split(" ")).err())
                        .as(command)
                        .contains("no key-value store", "zab config");
            }
        }
    }

    @Test
    void commandsSayThatAClientHasNoNode() throws Exception {
        try (TestServer server = TestServer.start();
                var _ = start(server.clientProperties("shop"))) {
            for (String command : List.of(
                    "status",
                    "members",
                    "compare",
                    "snapshot",
                    "transfer",
                    "put a 1",
                    "config get a",
                    "backup --out " + directory.resolve("backup"))) {
                CommandRun run = run(FAILED, (Object[]) command.split(" ", 3));
                assertThat(run.out() + run.err()).as(command).contains("has no node");
            }
        }
    }
}
