package io.zab.embedded.compatibility;

import static io.zab.embedded.compatibility.EmbeddedFixture.CLUSTER;
import static io.zab.embedded.compatibility.EmbeddedFixture.DEADLINE;
import static io.zab.embedded.compatibility.EmbeddedFixture.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.Peers;
import io.zab.ZabNode;
import io.zab.embedded.compatibility.EmbeddedFixture.Account;
import io.zab.embedded.internal.backup.EarlierBackups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens the snapshots of records and the scheduled backups that released versions wrote with {@link EmbeddedFixtureWriter}. */
@Timeout(120)
class EmbeddedCompatibilityTest {
    /** Ahead of the clock, so that the restore does not wait. */
    private static final long EPOCH_ABOVE = 1L << 27;

    private final EmbeddedFixture bank = new EmbeddedFixture();

    @TempDir
    private Path root;

    static List<Path> fixtures() throws IOException {
        return filesBelow(Path.of("../compatibility/embedded"), ".zip");
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void nodeRestoresItsRecordsAndReplaysItsLog(Path fixture) throws Exception {
        unzip(fixture);

        try (ZabNode node = bank.start(root.resolve(EmbeddedFixture.NODE))) {
            node.awaitReady(DEADLINE);

            assertThat(bank.deposit(4000)).isEqualTo(new Account(4320, LIMIT));
        }
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void scheduledBackupRestoresItsRecords(Path fixture) throws Exception {
        unzip(fixture);
        Path backup = filesBelow(root, ".backup").getFirst();
        Path dataDir = root.resolve("restored");
        Backups.restore(backup, dataDir, CLUSTER, 1, Backups.verify(backup), EPOCH_ABOVE);

        try (ZabNode node = bank.start(dataDir)) {
            node.awaitReady(DEADLINE);

            assertThat(bank.deposit(4000)).isEqualTo(new Account(4020, LIMIT));
        }
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void scheduledBackupHoldsBackOnlyAnEmptyNodeWithOneOfItsAddresses(Path fixture) throws IOException {
        unzip(fixture);

        assertThat(obstacleFor(EmbeddedFixture.PEERS)).contains("one of its addresses");
        assertThat(obstacleFor("1=b:7400")).isNull();
    }

    private String obstacleFor(String peers) {
        return new EarlierBackups(EmbeddedFixture.backups(root), CLUSTER, Peers.parse(peers), "zab.cluster")
                .awaitObstacle();
    }

    private static List<Path> filesBelow(Path folder, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    private void unzip(Path fixture) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(fixture))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path target = root.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(zip, target);
                }
            }
        }
    }
}
