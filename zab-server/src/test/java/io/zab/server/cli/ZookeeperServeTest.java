package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.http.RawClient;
import io.zab.http.internal.json.JsonReader;
import io.zab.server.zookeeper.Clients;
import io.zab.transport.netty.Tls;
import io.zab.zookeeper.ZkTreeWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(240)
class ZookeeperServeTest {
    private static final byte[] VALUE = "value".getBytes(StandardCharsets.UTF_8);

    @TempDir
    Path directory;

    private LocalShell shell;

    @BeforeEach
    void open() throws IOException {
        shell = new LocalShell(directory);
    }

    @AfterEach
    void close() throws Exception {
        shell.close();
    }

    /** Writes the files of a server, and returns its command. */
    private String serve(int id, String... further) throws IOException {
        Path data = Files.createDirectories(directory.resolve("s" + id));
        Files.writeString(data.resolve("myid"), id + "\n");
        List<String> lines = new ArrayList<>(List.of(further));
        lines.add("dataDir=" + data.toString().replace('\\', '/'));
        lines.add("clientPort=" + shell.port(2180 + id));
        lines.add("clientPortAddress=127.0.0.1");
        return "zookeeper serve " + Files.write(data.resolve("zoo.cfg"), lines);
    }

    private String entry(int id) {
        return "server." + id + "=127.0.0.1:" + shell.port(7400 + id) + ":3888";
    }

    private void create(int id, String path) throws Exception {
        try (CuratorFramework client = Clients.connect(shell.port(2180 + id))) {
            client.create().forPath(path, VALUE);
        }
    }

    private List<String> children(int id) throws Exception {
        try (CuratorFramework client = Clients.connect(shell.port(2180 + id))) {
            return client.getChildren().forPath("/");
        }
    }

    private Path export(String name) throws IOException {
        Path file = directory.resolve(name + ".bin");
        List<ZkTreeWriter.Permission> open = List.of(new ZkTreeWriter.Permission(31, "world", "anyone"));
        try (ZkTreeWriter writer = ZkTreeWriter.create(file, 7)) {
            for (String path : List.of("/", "/" + name)) {
                writer.add(new ZkTreeWriter.Node(path, VALUE, open, false, 0, 1, 1, 1, 1, 1, 0, 0, 1));
            }
            writer.commit();
        }
        return file;
    }

    @Test
    @Tag("long")
    void ensembleGrowsToItsListAfterARestore() throws Exception {
        shell.start(serve(4), "accepts ZooKeeper clients");
        create(4, "/saved");
        shell.stopAll();
        shell.run(0, "salvage --data s4/zab --out saved");
        Object zxid = JsonReader.parseObject(
                        shell.run(0, "check-backup --json --from saved").out())
                .get("zxid");
        var restore =
                shell.run(0, "restore --from saved --data s1/zab --name zookeeper --id 1 --accept-loss-after " + zxid);
        assertThat(restore.out()).contains("zab zookeeper serve zoo.cfg --name zookeeper");

        String[] servers = {entry(1), entry(2), entry(3)};
        var restored = shell.start(serve(1, servers), "accepts ZooKeeper clients");
        shell.start(serve(2, servers) + " --http 8082", "http://");
        shell.start(serve(3, servers), "accepts ZooKeeper clients");
        create(2, "/later");
        RawClient.await("all servers vote", () -> {
            try (RawClient http = new RawClient(shell.port(8082))) {
                return List.of(1L, 2L, 3L)
                        .equals(JsonReader.parseObject(http.ask("GET /members").body())
                                .get("voters"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        restored.stop();

        assertThat(children(3)).contains("saved", "later");
    }

    @Test
    void serverLowersItsRequestLimitToTheMemoryBudget() throws Exception {
        shell.start(serve(1, "jute.maxbuffer=50000000") + " --memory-budget 64MB", "accepts ZooKeeper clients");

        assertThat(children(1)).containsExactly("zookeeper");
    }

    @Test
    void serverThatAwaitsVotersSaysSo() throws Exception {
        shell.start(serve(1, entry(1), entry(2)), "accepts ZooKeeper clients");

        assertThat(FourLetterWordMain.send4LetterWord("127.0.0.1", shell.port(2181), "srvr"))
                .contains("\nReason: ");
    }

    @Test
    void serverPublishesZabsMetersOnThePrometheusPort() throws Exception {
        shell.start(
                serve(
                                1,
                                "metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
                                "metricsProvider.httpHost=127.0.0.1",
                                "metricsProvider.httpPort=" + shell.port(8081))
                        + " --import " + export("old"),
                "holds the import");

        try (RawClient http = new RawClient(shell.port(8081))) {
            assertThat(http.ask("GET /metrics").body()).contains("\nznode_count ", "\nzab_zookeeper_nodes{");
        }
        assertThat(shell.run(1, "backup --out b --server 8081").err()).contains("ZAB_HTTP_ADDRESS");
    }

    @Test
    void zookeepersDataIsRefusedUntilItHasBeenImported() throws Exception {
        String serve = serve(1);
        Files.createFile(
                Files.createDirectory(directory.resolve("s1/version-2")).resolve("snapshot.7"));
        assertThat(shell.run(4, serve + " --env").err()).contains("has not been imported", "--import");
        assertThat(shell.run(1, serve + " --import " + directory.resolve("absent"))
                        .err())
                .contains("Cannot read");
        assertThat(directory.resolve("s1/zab")).doesNotExist();

        shell.start(serve + " --import " + export("old"), "holds the import").stop();
        assertThat(shell.run(1, serve + " --import " + export("other")).err()).contains("the tree is not empty");
        shell.start(serve, "accepts ZooKeeper clients");

        assertThat(children(1)).containsExactlyInAnyOrder("old", "zookeeper");
    }

    @Test
    void securityThatIsAskedForButAbsentIsRefused() throws Exception {
        assertThat(shell.run(2, serve(1, "sslQuorum=true")).err()).contains("sslQuorum", "--shared-key");
        assertThat(shell.run(2, serve(1, "quorum.auth.enableSasl=true")).err()).contains("quorum.auth", "--shared-key");
        assertThat(shell.run(2, serve(1, "sslQuorum=true", "ssl.quorum.keyStore.location=a.jks"))
                        .err())
                .contains("Set both");
        assertThat(shell.run(2, serve(1) + " --http-tokens tokens").err()).contains("needs --http");
        assertThat(directory.resolve("s1/zab")).doesNotExist();
    }

    @Test
    void sharedKeySatisfiesQuorumAuthAndReplacesTheStores() throws Exception {
        Path key = directory.resolve("cluster.key");
        Tls.createSharedKey(key);
        String serve =
                serve(1, "sslQuorum=true", "quorum.auth.enableSasl=true", "ssl.quorum.keyStore.location=absent.jks");

        shell.start(serve + " --shared-key " + key, "accepts ZooKeeper clients");

        assertThat(children(1)).containsExactly("zookeeper");
    }

    @Test
    @Tag("long")
    void backupAndSalvageRestoreTheTree() throws Exception {
        shell.start(serve(1) + " --http 8081", "http://");
        create(1, "/saved");
        shell.run(0, "backup --out online --server 8081 --timeout 60000");
        create(1, "/later");
        try (RawClient http = new RawClient(shell.port(8081))) {
            assertThat(http.ask("GET /metrics").body())
                    .contains("zab_zookeeper_nodes{zab_cluster=\"zookeeper\",zab_node=\"1\"} 6.0");
            assertThat(http.ask("GET /live/state").body()).contains("\"watchedPaths\":0");
            assertThat(http.ask("GET /kv/key").status()).isEqualTo(404);
        }
        shell.stopAll();
        shell.run(0, "verify --data s1/zab");
        shell.run(0, "salvage --data s1/zab --out offline");

        assertThat(restore("online", 2)).containsExactlyInAnyOrder("saved", "zookeeper");
        assertThat(restore("offline", 3)).containsExactlyInAnyOrder("saved", "later", "zookeeper");
    }

    @Test
    void scheduledBackupRestoresTheTree() throws Exception {
        String serve = serve(1);
        assertThat(shell.run(2, serve + " --backup-dir " + directory.resolve("s1/zab/b"))
                        .err())
                .contains("--backup-dir", "inside the data directory");
        shell.start(serve, "accepts ZooKeeper clients");
        create(1, "/saved");
        shell.stopAll();
        Path backups = directory.resolve("backups");
        shell.start(serve + " --http 8081 --backup-dir " + backups, "http://");
        awaitZero("zab_backup_overdue_seconds");
        shell.stopAll();

        try (var files = Files.walk(backups)) {
            Files.copy(
                    files.filter(file -> file.toString().endsWith(".backup"))
                            .findFirst()
                            .orElseThrow(),
                    directory.resolve("copy"));
        }
        assertThat(restore("copy", 2)).contains("saved");
    }

    @Test
    void continuousBackupRestoresTheTreeWithItsLastWrite() throws Exception {
        shell.start(
                serve(1) + " --http 8081 --backup-continuous --backup-dir " + directory.resolve("backups"), "http://");
        awaitZero("zab_backup_overdue_seconds");
        create(1, "/later");
        awaitZero("zab_backup_lag_seconds");
        shell.stopAll();
        String plan = shell.run(2, "restore --from backups --data s2/zab --name second --id 1")
                .err();

        assertThat(restore("backups", plan.replaceFirst("(?s).*--accept-loss-after (\\S+).*", "$1"), 2))
                .contains("later");
    }

    private void awaitZero(String meter) throws Exception {
        long deadline = System.nanoTime() + 60_000_000_000L;
        try (RawClient http = new RawClient(shell.port(8081))) {
            while (http.ask("GET /metrics").body().lines().noneMatch(line -> line.matches(meter + ".* 0\\.0"))) {
                assertThat(deadline - System.nanoTime()).isPositive();
            }
        }
    }

    @Test
    void emptyStandaloneServerIsRefusedBesideItsBackups() throws Exception {
        String serve = serve(1);
        Path backups = directory.resolve("backups");
        Path folder = backups.resolve("zookeeper-7eeb6423-690c-4b44-a0a5-562767513281");
        Files.createFile(
                Files.createDirectories(folder.resolve("node-1")).resolve("00000001-20300101T000000Z-1.backup"));

        assertThat(shell.run(2, serve + " --backup-dir " + backups).err()).contains(folder.toString(), "start afresh");
        assertThat(directory.resolve("s1/zab")).doesNotExist();
    }

    private List<String> restore(String backup, int server) throws Exception {
        Object zxid = JsonReader.parseObject(
                        shell.run(0, "check-backup --json --from " + backup).out())
                .get("zxid");
        return restore(backup, zxid, server);
    }

    private List<String> restore(String backup, Object zxid, int server) throws Exception {
        String serve = serve(server);
        shell.run(
                0,
                "restore --from " + backup + " --data s" + server + "/zab --name new --id 1 --accept-loss-after "
                        + zxid);
        shell.start(serve + " --name new", "accepts ZooKeeper clients");
        return children(server);
    }

    @Test
    void standaloneServerGrowsIntoAnEnsembleWithAnObserver() throws Exception {
        shell.start(serve(1), "accepts ZooKeeper clients");
        create(1, "/first");
        shell.stopAll();

        String[] servers = {entry(1), entry(2), entry(3) + ":observer"};
        shell.start(serve(1, servers) + " --http 8081", "http://");
        shell.start(serve(2, servers), "accepts ZooKeeper clients");
        shell.start(serve(3, servers), "accepts ZooKeeper clients");
        create(2, "/second");
        shell.run(0, "members --add 2 --server 8081");

        assertThat(shell.json("members --server 8081")).containsEntry("voters", List.of(1L, 2L));
        create(3, "/third");
        assertThat(children(3)).containsExactlyInAnyOrder("first", "second", "third", "zookeeper");
    }

    @Test
    void secondStandaloneServerCannotBringItsOwnTreeIntoAnEnsemble() throws Exception {
        shell.start(serve(2), "serves requests").stop();

        assertThat(shell.run(4, serve(2, entry(1), entry(2), entry(3))).err())
                .contains("belongs to peer 1", "this node is peer 2");
    }

    @Test
    void startErrorNamesTheKeyOfZooCfg() throws Exception {
        String serve = serve(1, entry(1), entry(1).replace("server.1", "server.2"));

        assertThat(shell.run(2, serve).err())
                .contains("server.N", "same address")
                .doesNotContain("--peers");
    }
}
