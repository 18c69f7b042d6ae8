package io.zab.server.cli;

import static io.zab.server.cli.CommandRun.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.Storage;
import io.zab.http.internal.admin.BackupRoute;
import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.http.RawClient;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.json.JsonReader;
import io.zab.recipes.Coordination;
import io.zab.server.client.NodeClient;
import io.zab.server.kv.KvStore;
import io.zab.server.kv.StoreRoutes;
import io.zab.testkit.cluster.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands {@code backup}, {@code salvage} and {@code restore}, and the route {@code /backup}. */
@Timeout(180)
@Tag("long")
class BackupCommandsTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    @TempDir
    Path root;

    private Path temporary;
    private Path out;

    @BeforeEach
    void createDirectories() throws IOException {
        temporary = Files.createDirectory(root.resolve("tmp"));
        out = Files.createDirectory(root.resolve("out"));
    }

    private static HttpServer server() throws IOException {
        return HttpServer.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    /** One node whose cluster is named after its directory. */
    private final class Served implements AutoCloseable {
        final TestCluster<KvStore> cluster;
        final HttpServer server = server();
        final int port;

        Served(String name) throws IOException {
            cluster = TestCluster.start(1, builder -> {
                KvStore store = new KvStore();
                builder.cluster(name)
                        .storage(Storage.directory(root.resolve(name)))
                        .stateMachine(store)
                        .mount(Coordination.create().mount());
                return store;
            });
            server.serve(
                    BackupRoute.of(cluster.node(1), temporary).or(StoreRoutes.of(cluster.node(1), cluster.get(1))));
            port = server.address().getPort();
        }

        void put(String key, int bytes) throws Exception {
            URI url = URI.create("http://127.0.0.1:" + port);
            assertThat(new NodeClient().put(url, key, new byte[bytes], LONG).status())
                    .isEqualTo(200);
        }

        Object digest() throws Exception {
            return new NodeClient()
                    .get(URI.create("http://127.0.0.1:" + port), "/dump?timeout=60000", LONG)
                    .json()
                    .get("sha256");
        }

        RawClient post(String target, String headers) throws IOException {
            return new RawClient(port).write("POST " + target + " HTTP/1.1\r\n" + headers + "\r\n\r\n");
        }

        @Override
        public void close() {
            cluster.close();
            server.close();
        }
    }

    /** The epoch is ahead of the clock, so that the restore does not wait. */
    private CommandRun restore(int status, Path file, String name, Object zxid) throws Exception {
        return expect(
                status,
                "restore",
                "--from",
                file,
                "--data",
                root.resolve(name),
                "--name",
                name,
                "--id",
                1,
                "--accept-loss-after",
                zxid,
                "--epoch-above",
                1 << 27);
    }

    @Test
    void downloadedAndSalvagedBackupsRestoreTheStore() throws Exception {
        Object digest;
        try (Served old = new Served("old")) {
            old.put("large", 700_000);
            old.put("small", 3);
            digest = old.digest();
            CommandRun backup = expect(0, "backup", "--server", old.port, "--out", out.resolve("online"), "--json");
            assertThat(JsonReader.parseObject(backup.out()))
                    .containsEntry("zxid", Backups.verify(out.resolve("online")).toString());
            assertThat(temporary).isEmptyDirectory();
            assertThat(expect(1, "backup", "--server", old.port, "--out", out.resolve("online"))
                            .err())
                    .contains("already exists");
            assertThat(expect(4, "salvage", "--data", root.resolve("old"), "--out", out.resolve("salvaged"))
                            .err())
                    .contains("in use");
        }
        expect(0, "salvage", "--data", root.resolve("old"), "--out", out.resolve("salvaged"));

        for (String name : new String[] {"online", "salvaged"}) {
            Object zxid = Backups.verify(out.resolve(name));
            assertThat(restore(0, out.resolve(name), name, zxid).out())
                    .contains("Everything after " + zxid + " is lost", "zab.cluster=" + name, "zab start")
                    .doesNotContain("node --id", "2,3");
            try (Served restored = new Served(name)) {
                assertThat(restored.digest()).isNotNull().isEqualTo(digest);
            }
        }
    }

    @Test
    void restoreNeedsTheRightConfirmation() throws Exception {
        Path file = out.resolve("backup");
        try (Served old = new Served("old")) {
            expect(0, "backup", "--server", old.port, "--out", file);
        }
        Object zxid = Backups.verify(file);

        assertThat(expect(2, "restore", "--from", file, "--data", root.resolve("new"), "--name", "new", "--id", 1)
                        .err())
                .contains("is lost", "--accept-loss-after " + zxid);
        assertThat(restore(1, file, "new", "9:9").err()).contains("confirm with " + zxid);
        assertThat(restore(2, file, "new", "yes").err()).contains("Not a zxid");
        assertThat(restore(1, file, "old", zxid).err()).contains("not an empty directory");
        assertThat(root.resolve("new")).doesNotExist();
    }

    @Test
    void backupKeepsNothingOfABadDownload() throws Exception {
        try (HttpServer other = server()) {
            Response bad = Response.json(200, "not a backup").withHeader("ETag", "\"1:1\"");
            other.serve((_, _) -> CompletableFuture.completedFuture(bad));

            assertThat(expect(1, "backup", "--server", other.address().getPort(), "--out", out.resolve("backup"))
                            .err())
                    .contains("not a complete backup");
        }
        assertThat(out).isEmptyDirectory();
    }

    @Test
    void routeRejectsOtherSitesPathsAndGet() throws Exception {
        try (Served node = new Served("old");
                RawClient host = node.post("/backup", "Host: site.example");
                RawClient origin = node.post("/backup", "Host: localhost\r\nOrigin: http://site.example");
                RawClient path = node.post("/backup?out=" + out.resolve("named"), "Host: localhost");
                RawClient get = new RawClient(node.port).write("GET /backup HTTP/1.1\r\nHost: localhost\r\n\r\n")) {
            assertThat(host.read().status()).isEqualTo(403);
            assertThat(origin.read().status()).isEqualTo(403);
            assertThat(path.read().status()).isEqualTo(400);
            assertThat(get.read().status()).isEqualTo(405);
        }
        assertThat(out).isEmptyDirectory();
    }

    @Test
    void abandonedDownloadFreesTheRouteAndItsFile() throws Exception {
        try (Served node = new Served("old")) {
            for (int i = 0; i < 12; i++) {
                node.put("key" + i, 1_000_000);
            }
            try (RawClient stalled = node.post("/backup?timeout=60000", "Host: localhost")) {
                assertThat(stalled.readHead().status()).isEqualTo(200);
                stalled.hangUp();
            }
            RawClient.await("the end of the request", () -> node.server.inFlight() == 0);

            assertThat(temporary).isEmptyDirectory();
            expect(0, "backup", "--server", node.port, "--out", out.resolve("backup"));
        }
    }
}
