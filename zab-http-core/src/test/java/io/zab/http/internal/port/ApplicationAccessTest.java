package io.zab.http.internal.port;

import static io.zab.http.internal.port.Application.OPERATOR;
import static io.zab.http.internal.port.Application.SECRET;
import static io.zab.http.internal.port.Application.WRITER;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.MountListener;
import io.zab.http.internal.http.RawClient;
import io.zab.http.internal.http.RawClient.Reply;
import io.zab.recipes.config.TextCodecs;
import io.zab.recipes.job.Schedule;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What an application's port gives to a caller with a token and without one. */
@Tag("integration")
class ApplicationAccessTest {
    private static final List<String> GUARDED = List.of(
            "GET /status",
            "HEAD /status",
            "GET /members",
            "GET /live/state",
            "GET /console/settings",
            "GET /config/keys/a",
            "PUT /config/keys/a",
            "POST /backup",
            "POST /leader",
            "POST /members?remove=2",
            "POST /metrics",
            "GET /kv/a",
            "GET /health/other",
            "GET /health/../status",
            "GET /metrics/../status");

    private Application app;

    @BeforeEach
    void configure(@TempDir Path directory) {
        app = new Application(directory);
    }

    @AfterEach
    void close() {
        app.close();
    }

    @Test
    void withoutTokensLoopbackGetsOnlyProbesMetersAndThePagesFiles() {
        app.start();

        for (String path :
                List.of("/health/live", "/health/started", "/health/ready", "/metrics", "/", "/live/uplot.js")) {
            assertThat(app.ask("GET " + path).status()).as(path).isEqualTo(200);
        }
        for (String request : GUARDED) {
            assertThat(app.ask(request, OPERATOR).status()).as(request).isEqualTo(403);
        }
        assertThat(app.ask("GET /status").body()).contains("Set zab.http.tokens");
    }

    @Test
    void withTokensEveryOtherRouteNeedsOne() throws Exception {
        app.withTokens().start();

        assertThat(app.ask("GET /metrics").body()).contains("zab_health{", "jvm_memory_used_bytes");
        for (String request : GUARDED) {
            assertThat(app.ask(request).status()).as(request).isEqualTo(401);
        }
        assertThat(app.ask("GET /status", WRITER).status()).isEqualTo(403);
        assertThat(app.ask("GET /status", OPERATOR).status()).isEqualTo(200);
        assertThat(app.ask("GET /live/state", OPERATOR).status()).isEqualTo(200);
    }

    @Test
    void operatorUsesFullNamesInAnApplicationWithANamespace() throws Exception {
        app.withTokens().set("zab.namespace", "shop").start();
        app.zab.config().as(TextCodecs.strings()).put("guest", SECRET).get(60, SECONDS);

        assertThat(app.ask("GET /config/keys/shop:guest?timeout=50000", OPERATOR)
                        .body())
                .contains(SECRET);
    }

    @Test
    void refusalsOfAnAnonymousPortNameSettingsInsteadOfFlags() {
        app.set("zab.http.allow-anonymous", true).start();
        String proxy = "Via: 1.1 proxy";

        assertThat(app.ask("GET /status", proxy).status()).isEqualTo(200);
        assertThat(List.of(
                        app.ask("POST /backup", proxy),
                        app.ask("GET /console/settings?timeout=50000", proxy),
                        app.ask("GET /console/settings", "Host: node.example", "Origin: http://node.example")))
                .allSatisfy(reply ->
                        assertThat(reply.body()).contains("zab.http.tokens").doesNotContain("--http"));
    }

    @Test
    void exceptionOfAStateMachineReachesOnlyATokenThatMayRead() throws Exception {
        app.withTokens().start().crash();

        for (String path : List.of(
                "/health/live",
                "/health/ready",
                "/health/safe-to-restart",
                "/health/started",
                "/metrics",
                "/",
                "/status",
                "/live/state",
                "/other")) {
            assertThat(app.ask("GET " + path).body()).as(path).doesNotContain(SECRET);
            assertThat(app.ask("GET " + path, WRITER).body()).as(path).doesNotContain(SECRET);
        }
        assertThat(app.ask("GET /health/live", OPERATOR).body()).contains(SECRET);
        assertThat(app.ask("GET /status", OPERATOR).body()).contains(SECRET);
    }

    @Test
    void reasonOfAMountThatIsOutOfServiceNeedsAToken() throws Exception {
        MountListener full = new MountListener() {
            @Override
            public Optional<String> outOfServiceReason() {
                return Optional.of("no seat for " + SECRET);
            }
        };
        app.withTokens()
                .start(builder ->
                        builder.mount(Mount.withListener(2, "seats", 1, Codec.longs(), app.new Total(), full)));

        Reply open = app.ask("GET /health/ready");
        assertThat(open.status()).isEqualTo(503);
        assertThat(open.body()).contains("zab is not ready").doesNotContain(SECRET);
        assertThat(app.ask("GET /health/ready", OPERATOR).body()).contains(SECRET);
    }

    @Test
    void scrapeWithoutATokenShowsOnlyTheListedNames() throws Exception {
        app.withTokens()
                .set("zab.namespace", "shop")
                .set("zab.metrics.recipe-names", "emails")
                .start();
        for (String queue : List.of("emails", "orders-" + SECRET, "x\",name=\"(other)\",\\" + SECRET)) {
            app.zab.queue(queue, Codec.longs()).offer(1L).get(60, SECONDS);
        }
        app.zab.job("remind-" + SECRET, Schedule.every(Duration.ofDays(1))).run(_ -> {});
        RawClient.await(
                "the job has a series",
                () -> app.ask("GET /metrics", OPERATOR).body().contains("name=\"shop:remind-" + SECRET));

        assertThat(app.ask("GET /metrics", OPERATOR).body()).contains("queue=\"shop:orders-" + SECRET);
        String open = app.ask("GET /metrics").body();
        assertThat(open).doesNotContain(SECRET).containsPattern("zab_jobs_runners\\{name=\"\\([0-9a-f]{12}\\)\"");
        assertThat(open.lines().filter(line -> line.matches("zab_queue_depth.*state=\"ready\".* 1.0")))
                .hasSize(3)
                .doesNotHaveDuplicates()
                .anyMatch(line -> line.contains("queue=\"shop:emails\""));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "cannot move open files")
    void nodeWhoseDataDirectoryIsGoneStillSendsABackup() throws Exception {
        app.withTokens().start();
        app.zab.config().as(TextCodecs.strings()).put("guest", SECRET).get(60, SECONDS);
        Files.move(app.directory.resolve("data"), app.directory.resolve("gone"));

        Reply backup = app.ask("POST /backup?timeout=50000", OPERATOR);

        assertThat(backup.status()).as(backup.body()).isEqualTo(200);
        assertThat(app.directory.resolve("data")).doesNotExist();
    }

    @Test
    void backupNeedsNoTemporaryDirectoryAndLeavesNoFile() throws Exception {
        String temporary = System.setProperty(
                "java.io.tmpdir", app.directory.resolve("missing").toString());
        try {
            app.withTokens().start();
        } finally {
            System.setProperty("java.io.tmpdir", temporary);
        }

        Reply backup = app.ask("POST /backup?timeout=50000", OPERATOR);

        assertThat(backup.status()).as(backup.body()).isEqualTo(200);
        app.zab.close();
        try (Stream<Path> files = Files.list(app.directory.resolve("data"))) {
            assertThat(files).noneMatch(file -> file.getFileName().toString().contains("backup"));
        }
    }
}
