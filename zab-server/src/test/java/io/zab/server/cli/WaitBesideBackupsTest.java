package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerAddress;
import io.zab.server.ChildJvm;
import io.zab.server.Main;
import io.zab.testkit.transport.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class WaitBesideBackupsTest {
    @TempDir
    Path directory;

    @Test
    void emptyServerLogsWhyItWaitsAtTheDefaultLevel() throws Exception {
        Path backups = directory.resolve("backups");
        Path ofNode = Files.createDirectories(backups.resolve("shop-" + UUID.randomUUID() + "/node-1"));
        Files.createFile(ofNode.resolve("00000001-20300101T000000Z-3.backup"));
        PeerAddress address = FreePorts.addresses(1).values().iterator().next();
        Files.writeString(ofNode.resolve(".peers"), address.hostAndPort());
        List<String> arguments = List.of(
                "node",
                "--name=shop",
                "--id=1",
                "--peers=" + address,
                "--http=127.0.0.1:0",
                "--data=" + directory.resolve("data"),
                "--backup-dir=" + backups);
        ChildJvm server = new ChildJvm(
                System.getProperty("java.class.path"),
                Main.class.getName(),
                arguments,
                directory.resolve("log"),
                false);
        try {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(45);
            while (!server.logTail().contains("To start afresh") && System.nanoTime() - end < 0) {
                LockSupport.parkNanos(50_000_000);
            }

            assertThat(server.logTail()).containsPattern("WARN .*not ready: .*holds backups.*To start afresh");
        } finally {
            server.kill();
            server.awaitExit();
        }
    }
}
