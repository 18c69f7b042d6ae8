package io.zab.embedded.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerAddress;
import io.zab.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupAddressesTest {
    @TempDir
    Path directory;

    private static List<PeerAddress> peers(String first, String second) {
        return List.of(new PeerAddress(PeerId.of(1), first, 2888), new PeerAddress(PeerId.of(2), second, 2888));
    }

    @ParameterizedTest
    @CsvSource({"a,b,b,c,true", "A,b,a,c,true", "a,b,c,d,false", "0.0.0.0,b,0.0.0.0,c,false", "::,b,::,c,false"})
    void backupCountsOnlyIfItSharesAnAddressThatIsNoWildcard(
            String theirFirst, String theirSecond, String first, String second, boolean counts) throws IOException {
        Path path = Files.createDirectories(directory.resolve("shop-" + UUID.randomUUID() + "/node-1"));
        BackupFolder folder = new BackupFolder(path, false);
        Files.createFile(folder.file(1, Instant.EPOCH, 1));
        folder.recordAddresses(peers(theirFirst, theirSecond));
        BackupPlan plan = new BackupPlan(directory, Duration.ofDays(1), 1);

        String obstacle = new EarlierBackups(plan, "shop", peers(first, second), "zab.cluster").awaitObstacle();

        assertThat(obstacle != null).as(obstacle).isEqualTo(counts);
    }
}
