package io.zab.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link Tls#createSharedKey}. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SharedKeyTest {
    @RegisterExtension
    final TlsPeers peers = new TlsPeers();

    @TempDir
    Path directory;

    @Test
    void createsAPrivateFileThatLinksPeersForACentury() throws IOException {
        Path file = directory.resolve("cluster key.pem");

        Tls.createSharedKey(file);

        TlsPeers.exchange(peers.open(1, Tls.sharedKey(file)), peers.open(2, Tls.sharedKey(file)));
        assertThat(peers.security(1).certificateExpiry()).isAfter(Instant.now().plus(Duration.ofDays(99 * 365)));
        assertThat(peers.logged("WARN")).isEmpty();
        if (!OS.WINDOWS.isCurrentOs()) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void neverOverwritesAFile() {
        Path file = TestKey.write(directory.resolve("cluster.key"), "precious");

        assertThatThrownBy(() -> Tls.createSharedKey(file))
                .isInstanceOf(FileAlreadyExistsException.class)
                .hasMessageContainingAll("cluster.key", "never overwritten");
        assertThat(file).hasContent("precious");
    }

    @Test
    void namesAMissingDirectory() {
        assertThatThrownBy(() -> Tls.createSharedKey(directory.resolve("missing/cluster.key")))
                .isInstanceOf(NoSuchFileException.class)
                .hasMessageContaining("its directory does not exist");
    }
}
