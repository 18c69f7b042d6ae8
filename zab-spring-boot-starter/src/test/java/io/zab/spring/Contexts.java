package io.zab.spring;

import io.zab.Backups;
import io.zab.embedded.TestServer;
import io.zab.testkit.transport.FreePorts;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Application contexts with real nodes, and waits for them. */
public final class Contexts {
    public static final Duration DEADLINE = Duration.ofMinutes(2);

    private Contexts() {}

    static ApplicationContextRunner unconfigured() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        ZabAutoConfiguration.class, ShedLockAutoConfiguration.class, SslAutoConfiguration.class));
    }

    static ApplicationContextRunner standalone(Path directory) {
        return unconfigured()
                .withPropertyValues("zab.standalone=true", "zab.data-dir=" + directory)
                .withPropertyValues("zab.propose-timeout=1m", "zab.recipes.lease=1m");
    }

    static ApplicationContextRunner singleNode(Path directory) {
        return node(1, peers(1), directory);
    }

    static ApplicationContextRunner node(int id, String peers, Path directory) {
        return unconfigured()
                .withPropertyValues(
                        "zab.id=" + id,
                        "zab.peers=" + peers,
                        "zab.data-dir=" + directory.resolve("node-" + id),
                        "zab.bootstrap-wait=0s",
                        "zab.tls.enabled=false")
                // The node must keep its session on a loaded machine.
                .withPropertyValues("zab.propose-timeout=1m", "zab.recipes.lease=1m");
    }

    /** An observer. Only the directory differs between observers, because they share a machine here. */
    static ApplicationContextRunner observer(String peers, Path dataDir) {
        return unconfigured()
                .withPropertyValues(
                        "zab.observer=true", "zab.peers=" + peers, "zab.data-dir=" + dataDir, "zab.tls.enabled=false")
                .withPropertyValues("zab.propose-timeout=1m", "zab.recipes.lease=1m");
    }

    static ApplicationContextRunner client(TestServer server, String namespace, String... others) {
        return unconfigured()
                .withPropertyValues(server.clientProperties(namespace, others).entrySet().stream()
                        .map(Object::toString)
                        .toArray(String[]::new))
                .withPropertyValues("zab.propose-timeout=1m", "zab.recipes.lease=1m");
    }

    /** A node with the data of a release, whose upgrade is held. */
    static ApplicationContextRunner heldAt(String release, Path directory) throws IOException {
        Path backup = directory.resolve("cluster.backup");
        try (var archive = FileSystems.newFileSystem(Path.of("../compatibility/recipes", release, "backup.zip"))) {
            Files.copy(archive.getPath("cluster.backup"), backup);
        }
        Backups.restore(backup, directory.resolve("node-1"), "fixture", 1, Backups.verify(backup), 1L << 27);
        return singleNode(directory)
                .withPropertyValues("zab.cluster=fixture", "zab.hold-upgrades=true", "zab.propose-timeout=10m");
    }

    public static String peers(int count) {
        return FreePorts.addresses(count).values().stream()
                .map(address -> address.peer() + "=" + address.host() + ":" + address.port())
                .collect(Collectors.joining(","));
    }

    public static void await(String what, Callable<Boolean> condition) throws Exception {
        long until = System.nanoTime() + DEADLINE.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() - until > 0) {
                throw new AssertionError("Timed out waiting until " + what);
            }
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
    }
}
