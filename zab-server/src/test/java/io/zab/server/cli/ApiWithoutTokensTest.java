package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.http.RawClient;
import io.zab.server.program.ExitStatus;
import io.zab.testkit.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Checks who reaches the data of a server without tokens. {@code LocalGateTest} has the clients on other machines. */
@Tag("integration")
@Timeout(120)
class ApiWithoutTokensTest {
    private static final String PROXIED = "X-Forwarded-For: 192.0.2.1";
    private static final String NAMED = "Host: site.example";
    private static final String SIDECAR = "127.0.0.6";
    private static final List<String> DATA =
            List.of("/kv/a", "/entries", "/config/keys", "/holds/a", "/console/queues", "/live/state");

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.ports(2);
    private final List<CommandRun> runs = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (CommandRun run : runs) {
            run.stop();
        }
    }

    private void start(List<Object> command, String... options) {
        CommandRun run = new CommandRun(Stream.concat(command.stream().map(String::valueOf), Stream.of(options))
                .toArray(String[]::new));
        runs.add(run);
        RawClient.await("a ready node", () -> run.hasEnded() || isReady());
        assertThat(run.hasEnded()).as(run.err()).isFalse();
    }

    private boolean isReady() {
        try {
            return status("GET /health/ready") == 200;
        } catch (IOException _) {
            return false;
        }
    }

    private void startNode(String... options) throws Exception {
        start(List.of("node", "--standalone", "--data", directory, "--http", ports.get(0)), options);
        for (String write : List.of("put", "config put")) {
            String line = write + " a 1 --timeout 60000 --server " + ports.get(0);
            CommandRun.expect(ExitStatus.DONE, (Object[]) line.split(" "));
        }
    }

    private void startZookeeper(String... options) throws IOException {
        Path zooCfg = Files.write(
                directory.resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + directory.toString().replace('\\', '/'),
                        "clientPort=0",
                        "clientPortAddress=127.0.0.1",
                        "admin.serverAddress=127.0.0.1",
                        "admin.serverPort=" + ports.get(1)));
        start(List.of("zookeeper", "serve", zooCfg, "--http", ports.get(0)), options);
        RawClient.await("the admin port", () -> {
            try {
                return admin("ruok") == 200;
            } catch (IOException _) {
                return false;
            }
        });
    }

    private static int status(int port, String request, String... headers) throws IOException {
        try (RawClient client = new RawClient(port)) {
            return client.head(request, headers).readHead().status();
        }
    }

    private static int statusFrom(String source, int port, String request) throws IOException {
        try (RawClient client = new RawClient(source, port)) {
            return client.head(request).readHead().status();
        }
    }

    private int status(String request, String... headers) throws IOException {
        return status(ports.get(0), request, headers);
    }

    private int admin(String command, String... headers) throws IOException {
        return status(ports.get(1), "GET /commands/" + command, headers);
    }

    @Test
    void onlyProgramsOfThisMachineReachTheData() throws Exception {
        startNode();

        for (String foreign : List.of(
                PROXIED,
                "X-Forwarded-Proto: http",
                NAMED,
                "Sec-Fetch-Site: cross-site",
                "Origin: http://site.example")) {
            assertThat(status("DELETE /kv/a", foreign)).as(foreign).isEqualTo(403);
            for (String path : DATA) {
                assertThat(status("GET " + path, foreign)).as(path + foreign).isEqualTo(403);
            }
        }
        for (String path : DATA) {
            assertThat(status("GET " + path)).as(path).isEqualTo(200);
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs all of 127.0.0.0/8")
    void sidecarIsNotALocalProgramEvenIfItAddsNoHeader() throws Exception {
        startNode();
        int port = ports.get(0);

        for (String request : List.of("GET /kv/a", "PUT /kv/b", "POST /backup")) {
            assertThat(statusFrom(SIDECAR, port, request)).as(request).isEqualTo(403);
            assertThat(statusFrom("127.0.0.7", port, request)).as(request).isEqualTo(200);
        }
        for (String request : List.of("GET /health/ready", "GET /metrics", "GET /status")) {
            assertThat(statusFrom(SIDECAR, port, request)).as(request).isEqualTo(200);
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs all of 127.0.0.0/8")
    void sidecarReachesTheDataWithAllowAnonymous() throws Exception {
        startNode("--allow-anonymous");

        assertThat(statusFrom(SIDECAR, ports.get(0), "GET /kv/a")).isEqualTo(200);
        assertThat(statusFrom(SIDECAR, ports.get(0), "POST /backup")).isEqualTo(403);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs all of 127.0.0.0/8")
    void zookeeperShowsNoPathsToASidecar() throws Exception {
        startZookeeper();

        assertThat(statusFrom(SIDECAR, ports.get(1), "GET /commands/dump")).isEqualTo(403);
        assertThat(statusFrom(SIDECAR, ports.get(1), "GET /commands/ruok")).isEqualTo(200);
        assertThat(statusFrom(SIDECAR, ports.get(0), "GET /live/state")).isEqualTo(403);
    }

    @Test
    void probesAndScrapesMayComeFromAnywhere() throws Exception {
        startNode();

        for (String path : List.of("/health/live", "/health/ready", "/metrics", "/status", "/members")) {
            assertThat(status("GET " + path, PROXIED, NAMED)).as(path).isEqualTo(200);
        }
    }

    @Test
    void allowAnonymousOpensTheDataButNotToOtherSitesOrForAdministration() throws Exception {
        startNode("--allow-anonymous");

        for (String path : DATA) {
            assertThat(status("GET " + path, PROXIED, NAMED)).as(path).isEqualTo(200);
            assertThat(status("GET " + path, "Sec-Fetch-Site: cross-site"))
                    .as(path)
                    .isEqualTo(403);
        }
        assertThat(status("PUT /kv/b", PROXIED, NAMED)).isEqualTo(200);
        assertThat(status("POST /backup", PROXIED, NAMED)).isEqualTo(403);
    }

    @Test
    void allowAnonymousIsRefusedBesideTokens() throws Exception {
        Path tokens = Files.writeString(directory.resolve("tokens"), "0123456789abcdef0123 read");

        CommandRun run = CommandRun.expect(
                ExitStatus.MISUSED,
                "node",
                "--standalone",
                "--data",
                directory.resolve("data"),
                "--http-tokens",
                tokens,
                "--allow-anonymous");

        assertThat(run.err()).contains("--allow-anonymous cannot be combined with --http-tokens");
    }

    @Test
    void zookeeperShowsPathsAndItsPageOnlyToThisMachine() throws Exception {
        startZookeeper();

        for (String command : List.of("dump", "watches", "wchc", "watches_by_path", "wchp")) {
            assertThat(admin(command, NAMED)).as(command).isEqualTo(403);
            assertThat(admin(command)).as(command).isEqualTo(200);
        }
        for (String command : List.of("ruok", "mntr", "srvr", "stat", "leader")) {
            assertThat(admin(command, PROXIED, NAMED)).as(command).isEqualTo(200);
        }
        assertThat(status("GET /live/state", NAMED)).isEqualTo(403);
        assertThat(status("GET /metrics", NAMED)).isEqualTo(200);
    }

    @Test
    void allowAnonymousOpensBothPortsOfZookeeper() throws Exception {
        startZookeeper("--allow-anonymous");

        assertThat(admin("dump", PROXIED, NAMED)).isEqualTo(200);
        assertThat(status("GET /live/state", PROXIED, NAMED)).isEqualTo(200);
    }
}
