package io.zab.server.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.ChildJvm;
import io.zab.server.Main;
import io.zab.testkit.transport.FreePorts;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A server starts, serves and stops while its standard output and error are full pipes. */
@Tag("integration")
@DisabledOnOs(OS.WINDOWS)
class UnreadOutputTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir
    Path directory;

    private Process server;

    static final class WithFullPipes {
        private WithFullPipes() {}

        public static void main(String[] args) {
            for (FileDescriptor pipe : List.of(FileDescriptor.out, FileDescriptor.err)) {
                var filler = new PrintStream(new FileOutputStream(pipe));
                Thread.ofPlatform().daemon().start(() -> filler.write(new byte[4 << 20], 0, 4 << 20));
            }
            Main.main(args);
        }
    }

    @AfterEach
    void kill() throws InterruptedException {
        server.destroyForcibly().waitFor();
    }

    @Test
    void nodeTakesAWriteAndStops() throws Exception {
        List<Integer> ports = FreePorts.ports(2);
        String http = "127.0.0.1:" + ports.getLast();
        start(
                "node",
                "--id=1",
                "--peers=1=127.0.0.1:" + ports.getFirst(),
                "--data=" + directory,
                "--http=" + http,
                "--log=debug");
        HttpRequest put = HttpRequest.newBuilder(URI.create("http://" + http + "/kv/probe"))
                .timeout(Duration.ofSeconds(10))
                .PUT(HttpRequest.BodyPublishers.ofString("1"))
                .build();

        try (HttpClient client = HttpClient.newHttpClient()) {
            awaitWrite(() ->
                    client.send(put, HttpResponse.BodyHandlers.discarding()).statusCode() == 200);
        }
        assertStops();
    }

    @Test
    void zookeeperServerTakesAnAuditedWriteAndStops() throws Exception {
        int port = FreePorts.ports(1).getFirst();
        Path config = Files.write(
                directory.resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + directory.resolve("data"),
                        "clientPortAddress=127.0.0.1",
                        "clientPort=" + port,
                        "admin.enableServer=false",
                        "audit.enable=true"));
        start("zookeeper", "serve", config.toString(), "--log=debug");

        awaitWrite(() -> {
            try (var client = new ZooKeeper("127.0.0.1:" + port, 10_000, _ -> {})) {
                return client.create("/probe", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL)
                        != null;
            }
        });
        assertStops();
    }

    private void start(String... arguments) throws IOException {
        // As in the jar's manifest. Otherwise the JVM itself writes a warning to the pipe, and waits.
        List<String> flags = List.of("--enable-native-access=ALL-UNNAMED", "-Xmx192m", "-XX:TieredStopAtLevel=1");
        server =
                ChildJvm.builder(flags, WithFullPipes.class, List.of(arguments)).start();
    }

    private void awaitWrite(Callable<Boolean> attempt) throws Exception {
        long until = System.nanoTime() + LIMIT.toNanos();
        while (server.isAlive() && until - System.nanoTime() > 0) {
            try {
                if (attempt.call()) {
                    return;
                }
            } catch (IOException | KeeperException _) {
                // The server is still starting.
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
        throw new AssertionError("No write has passed. The server runs: " + server.isAlive());
    }

    /** Unlike {@link Process#destroy}, the handle leaves the pipes open. */
    private void assertStops() throws InterruptedException {
        server.toHandle().destroy();
        assertThat(server.waitFor(LIMIT)).as("the server has stopped").isTrue();
    }
}
